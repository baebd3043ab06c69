package dev.store.bench.cluster;

import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.bench.load.ClientCredentials;
import dev.store.harness.Distribution;
import dev.store.harness.Shell;
import java.io.IOException;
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
    private final Path program;
    private final int voters;
    private final boolean secure;
    private final String jvmOptions;
    /** Whether {@link #endpoints} are the ZooKeeper ports. The client port is then a node's third port. */
    private final boolean zookeeper;

    private ClientCredentials administrator = ClientCredentials.NONE;

    /** The section {@code backup} of the settings files. */
    private String backupYaml = "";

    private LocalCluster(Path program, int voters, int learners, boolean secure, String jvmOptions, boolean zookeeper) {
        super(voters + learners, zookeeper ? 3 : 2);
        this.zookeeper = zookeeper;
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
        return started(new LocalCluster(new Distribution(home).command(), size, 0, false, jvmOptions, false));
    }

    /**
     * Starts a cluster with the default JVM options, and waits until each node knows the leader.
     *
     * @param layout the directory of an installation
     * @param secure whether to require TLS and enforce access control
     */
    public static LocalCluster start(Path layout, int voters, int learners, boolean secure) {
        return started(new LocalCluster(layout.resolve("bin/store"), voters, learners, secure, "", false));
    }

    /** Starts a cluster with default settings and {@code zookeeper.listen}. Its endpoints are the ZooKeeper ports. */
    public static LocalCluster startForZookeeperClients(Path home, int size) {
        return started(new LocalCluster(new Distribution(home).command(), size, 0, false, "", true));
    }

    private String clientEndpoint(int node) {
        return "127.0.0.1:" + port(node, zookeeper ? 2 : 0);
    }

    @Override
    void form() {
        if (secure) {
            store("cert", "ca", "--dir", directory().toString());
            for (int node = 0; node < size(); node++) {
                store(
                        "cert",
                        "node",
                        name(node),
                        "--address",
                        "127.0.0.1",
                        "--dir",
                        directory().toString());
            }
            administrator = new ClientCredentials(directory().resolve("ca.pem").toFile(), null, null, null);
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
                http:
                  listen: ""
                cluster:
                  members: "%s"
                  join: %s
                """.formatted(
                        name(node), own.resolve("data"), clientEndpoint(node), port(node, 1), members, node >= voters);
        if (secure) {
            yaml += """
                    tls:
                      mode: require
                      certificate: "%1$s/%2$s.pem"
                      key: "%1$s/%2$s-key.pem"
                      authorities: "%1$s/ca.pem"
                    """.formatted(directory(), name(node));
        }
        if (zookeeper) {
            yaml += "zookeeper:\n  listen: \"" + endpoints().get(node) + "\"\n";
        }
        Path config = Files.writeString(settingsFile(node), yaml + backupYaml);
        Map<String, String> environment = new HashMap<>();
        if (!jvmOptions.isEmpty()) {
            environment.put("STORE_SERVER_JVM_OPTS", jvmOptions);
        }
        if (System.getenv("JAVA_HOME") == null) {
            environment.put("JAVA_HOME", System.getProperty("java.home"));
        }
        return new NodeCommand(List.of(program.toString(), "server", "--config", config.toString()), environment);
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
