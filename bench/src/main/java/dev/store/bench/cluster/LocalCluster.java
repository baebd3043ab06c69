package dev.store.bench.cluster;

import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.bench.load.ClientCredentials;
import dev.store.harness.Distribution;
import dev.store.harness.Ports;
import dev.store.harness.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of Store nodes, started with {@code bin/store} as users start them. */
public final class LocalCluster extends Cluster {
    /** The ports that a node's settings name. */
    private enum Listeners {
        /** The client port and the Raft port. */
        DEFAULT(2),
        /** The ZooKeeper, Raft and client ports, so that the cluster's endpoints are the ZooKeeper ports. */
        ZOOKEEPER(3),
        /** The client and Raft ports, an unused one, and the DNS port. */
        DNS(4),
        /** The client, Raft, HTTP, DNS and ZooKeeper ports. */
        ALL(5);

        private final int ports;

        Listeners(int ports) {
            this.ports = ports;
        }
    }

    private static final int NACOS_GRPC_OFFSET = 1_000;

    private final Path program;
    private final int voters;
    private final boolean secure;
    private final String jvmOptions;
    private final Listeners listeners;

    private ClientCredentials administrator = ClientCredentials.NONE;

    /** The section {@code backup} of the settings files. */
    private String backupYaml = "";

    /** The setting {@code cluster.region}; empty for none. */
    private String region = "";

    /** The port of the first node's {@code nacos.listen}, which those of the other nodes follow; 0 for none. */
    private int nacosPort;

    private LocalCluster(
            Path program, int voters, int learners, boolean secure, String jvmOptions, Listeners listeners) {
        super(voters + learners, listeners.ports);
        this.listeners = listeners;
        this.program = program;
        this.voters = voters;
        this.secure = secure;
        this.jvmOptions = jvmOptions;
    }

    /**
     * Starts a cluster and waits until each node knows the leader.
     *
     * @param home root of a checkout with a built server
     * @param size number of nodes
     * @param jvmOptions replaces the server's memory and collector flags; empty for its defaults
     */
    public static LocalCluster start(Path home, int size, String jvmOptions) {
        return started(
                new LocalCluster(new Distribution(home).command(), size, 0, false, jvmOptions, Listeners.DEFAULT));
    }

    /**
     * Starts a cluster with the default JVM options, and waits until each node knows the leader.
     *
     * @param layout the directory of an installation
     * @param secure whether to require TLS and enforce access control
     */
    public static LocalCluster start(Path layout, int voters, int learners, boolean secure) {
        return started(new LocalCluster(layout.resolve("bin/store"), voters, learners, secure, "", Listeners.DEFAULT));
    }

    /** Like {@link #start(Path, int, int, boolean)}, with {@code nacos.listen}. */
    public static LocalCluster startWithNacos(Path layout, int voters, int learners, boolean secure) {
        LocalCluster cluster =
                new LocalCluster(layout.resolve("bin/store"), voters, learners, secure, "", Listeners.DEFAULT);
        // The last node's default DNS port is among the next free ports.
        int gap = 10;
        cluster.nacosPort = Ports.freeBlocks(gap + cluster.size(), NACOS_GRPC_OFFSET) + gap;
        return started(cluster);
    }

    /** Returns the gRPC port of Nacos' protocol on each node, or nothing if the cluster does not serve it. */
    public List<InetSocketAddress> nacosGrpcAddresses() {
        return IntStream.range(0, nacosPort == 0 ? 0 : size())
                .mapToObj(node ->
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), nacosPort + NACOS_GRPC_OFFSET + node))
                .toList();
    }

    /** Starts a cluster with default settings and {@code cluster.region}. */
    public static LocalCluster startInRegion(Path home, int size, String region) {
        LocalCluster cluster =
                new LocalCluster(new Distribution(home).command(), size, 0, false, "", Listeners.DEFAULT);
        cluster.region = region;
        return started(cluster);
    }

    /** Starts a cluster with default settings and {@code zookeeper.listen}. Its endpoints are the ZooKeeper ports. */
    public static LocalCluster startForZookeeperClients(Path home, int size) {
        return started(new LocalCluster(new Distribution(home).command(), size, 0, false, "", Listeners.ZOOKEEPER));
    }

    /** Starts a cluster with default settings and {@code dns.listen}. */
    public static LocalCluster startWithDns(Path home, int size) {
        return started(new LocalCluster(new Distribution(home).command(), size, 0, false, "", Listeners.DNS));
    }

    /** Starts a secure cluster that serves every protocol, has a master key, and backs up to {@link #backupDirectory}. */
    public static LocalCluster startWithAllProtocols(Path home, int size) {
        return started(new LocalCluster(new Distribution(home).command(), size, 0, true, "", Listeners.ALL));
    }

    /** Returns a node's DNS address, in a cluster that serves this protocol. */
    public InetSocketAddress dnsAddress(int node) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port(node, 3));
    }

    /** Returns a node's ZooKeeper endpoint, in a cluster that serves this protocol. */
    public String zookeeperEndpoint(int node) {
        return "127.0.0.1:" + port(node, listeners == Listeners.ZOOKEEPER ? 0 : 4);
    }

    public Path backupDirectory() {
        return directory().resolve("backup");
    }

    /** Writes a new key and certificate for a node, and returns the certificate's file. */
    public Path issueCertificate(int node) {
        store(
                "cert",
                "node",
                name(node),
                "--force",
                "--address",
                "127.0.0.1",
                "--dir",
                directory().toString());
        return directory().resolve(name(node) + ".pem");
    }

    private String clientEndpoint(int node) {
        return "127.0.0.1:" + port(node, listeners == Listeners.ZOOKEEPER ? 2 : 0);
    }

    @Override
    void form() {
        if (secure) {
            store("cert", "ca", "--dir", directory().toString());
            for (int node = 0; node < size(); node++) {
                issueCertificate(node);
            }
            administrator = new ClientCredentials(directory().resolve("ca.pem").toFile(), null, null, null);
        }
        if (listeners == Listeners.ALL) {
            store("config", "key", "add", directory().resolve("master.key").toString());
        }
        launch();
        awaitReady(voters);
        for (int node = voters; node < size(); node++) {
            store(
                    "member",
                    "add",
                    name(node),
                    "--client",
                    clientEndpoint(node),
                    "--raft",
                    "127.0.0.1:" + port(node, 1));
        }
        awaitReady();
        if (secure) {
            administrator = new ClientCredentials(administrator.caBundle(), null, null, createToken("administrator"));
            store("access", "mode", "enforce");
        }
    }

    @Override
    public ClientCredentials administrator() {
        return administrator;
    }

    public Path settingsFile(int node) {
        return directory().resolve(name(node)).resolve("store.yaml");
    }

    /** Restarts all nodes with these settings of the section {@code backup}, by their dotted names. */
    public void restartWith(Map<String, String> backup) {
        backupYaml = backup.isEmpty() ? "" : "backup:\n";
        backup.forEach((name, value) -> backupYaml += name.replace("backup.", "  ") + ": \"" + value + "\"\n");
        stop();
        launch();
        awaitReady();
    }

    /** Creates a token that has one role, and is named after it. */
    public String createToken(String role) {
        String output = store("token", "create", role, "--role", role);
        // The other lines are sentences for the user.
        return output.lines().filter(line -> line.matches("\\S+")).findFirst().orElseThrow();
    }

    /** Runs the {@code store} command as the administrator, and returns its output. */
    public String store(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "STORE_CONFIG=" + directory().resolve("contexts.yaml"),
                "STORE_TIMEOUT=60s",
                "STORE_ENDPOINTS="
                        + IntStream.range(0, voters)
                                .mapToObj(this::clientEndpoint)
                                .collect(Collectors.joining(","))));
        if (administrator.caBundle() != null) {
            command.add("STORE_CA=" + administrator.caBundle());
        }
        if (administrator.token() != null) {
            command.add("STORE_TOKEN=" + administrator.token());
        }
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return Shell.run(command);
    }

    /** Creates the class archive of a checkout. Otherwise one node would do so, and the others would run without it. */
    public static void prepare(Path home) {
        System.err.print(Shell.run(new Distribution(home).command().toString(), "server", "prepare"));
    }

    @Override
    NodeCommand command(int node, Path own) throws IOException {
        String members = IntStream.range(0, node < voters ? voters : 0)
                .mapToObj(i -> name(i) + "=127.0.0.1:" + port(i, 1) + "/" + clientEndpoint(i))
                .collect(Collectors.joining(","));
        String yaml = """
                node:
                  name: "%s"
                  data: "%s"
                client:
                  listen: "%s"
                raft:
                  listen: "127.0.0.1:%d"
                cluster:
                  members: "%s"
                  join: %s
                """.formatted(
                        name(node), own.resolve("data"), clientEndpoint(node), port(node, 1), members, node >= voters);
        if (!region.isEmpty()) {
            yaml += "  region: \"" + region + "\"\n";
        }
        if (secure) {
            yaml += """
                    tls:
                      mode: require
                      certificate: "%1$s/%2$s.pem"
                      key: "%1$s/%2$s-key.pem"
                      authorities: "%1$s/ca.pem"
                    """.formatted(directory(), name(node));
        }
        if (listeners == Listeners.ALL) {
            yaml += """
                    http:
                      listen: "127.0.0.1:%d"
                    dns:
                      listen: "127.0.0.1:%d"
                    secrets:
                      key-file: "%s/master.key"
                    backup:
                      target: "%s"
                    """.formatted(
                            port(node, 2), port(node, 3), directory(), Files.createDirectories(backupDirectory()));
        } else {
            yaml += "http:\n  listen: \"\"\n";
        }
        if (listeners == Listeners.DNS) {
            yaml += "dns:\n  listen: \"127.0.0.1:" + port(node, 3) + "\"\n";
        } else if (listeners != Listeners.DEFAULT) {
            yaml += "zookeeper:\n  listen: \"" + zookeeperEndpoint(node) + "\"\n";
        }
        if (nacosPort != 0) {
            yaml += "nacos:\n  listen: \"127.0.0.1:" + (nacosPort + node) + "\"\n";
        }
        Path config = Files.writeString(settingsFile(node), yaml + backupYaml);
        return new NodeCommand(List.of(program.toString(), "server", "--config", config.toString()), environment());
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>();
        if (!jvmOptions.isEmpty()) {
            environment.put("STORE_SERVER_JVM_OPTS", jvmOptions);
        }
        if (listeners == Listeners.ALL) {
            // By default, three of four full collections leave dead space, which a class histogram counts as int
            // arrays.
            environment.put(
                    "JAVA_TOOL_OPTIONS",
                    System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", "") + " -XX:MarkSweepAlwaysCompactCount=1");
        }
        if (System.getenv("JAVA_HOME") == null) {
            environment.put("JAVA_HOME", System.getProperty("java.home"));
        }
        return environment;
    }

    @Override
    Role role(int node) {
        return GrpcRoleProbe.query(clientEndpoint(node), administrator(), channel -> {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            if (status.getLeader().isEmpty()) {
                return Role.UNKNOWN;
            }
            return status.getLeader().equals(name(node)) ? Role.LEADER : Role.FOLLOWER;
        });
    }
}
