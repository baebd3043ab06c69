package dev.store.cli.cluster;

import dev.store.api.files.MasterKeyFile;
import dev.store.cli.call.Credentials;
import dev.store.cli.call.Endpoint;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a local cluster. It is saved in the cluster's directory, so that later commands use the same layout.
 *
 * @param directory the cluster's directory
 * @param size the number of nodes
 * @param basePort the first port of the first node
 * @param secure whether TLS and access control are enabled
 * @param proxyCertificates the {@code tls.proxy-certificates} of a new cluster; only the nodes' settings files keep it
 * @param region the {@code cluster.region} of a new cluster, likewise; empty for none
 */
record ClusterLayout(
        Path directory,
        int size,
        int basePort,
        boolean secure,
        @Nullable Path proxyCertificates,
        String region) {
    /** The settings that give a node its ZooKeeper port. */
    static final String ZOOKEEPER_PORT = "zookeeper:\n  listen: auto\n";

    /** The maximum number of nodes. */
    static final int NODES_MAX = 9;

    static final int PORT_MIN = 1024;
    static final int PORT_MAX = 65_535;
    private static final String FILE = "cluster.properties";

    /** Creates the layout of a cluster without TLS and access control. */
    ClusterLayout(Path directory, int size, int basePort) {
        this(directory, size, basePort, false, null, "");
    }

    ClusterLayout {
        if (size < 1 || size > NODES_MAX) {
            throw new IllegalArgumentException("--nodes: " + size + " (expected: 1 to " + NODES_MAX + ")");
        }
        int last = PORT_MAX - LocalNode.PORTS_PER_NODE * size;
        if (basePort < PORT_MIN || basePort > last) {
            throw new IllegalArgumentException(
                    "--base-port: " + basePort + " (expected: " + PORT_MIN + " to " + last + ")");
        }
    }

    /** Returns the nodes, ordered by number. */
    List<LocalNode> nodes() {
        List<LocalNode> nodes = new ArrayList<>();
        for (int number = 1; number <= size; number++) {
            nodes.add(node(number));
        }
        return nodes;
    }

    /** Returns the node with this number. */
    LocalNode node(int number) {
        if (number < 1 || number > size) {
            throw new IllegalArgumentException("node: " + number + " (expected: 1 to " + size + ")");
        }
        return new LocalNode(
                number, directory.resolve("node" + number), basePort + LocalNode.PORTS_PER_NODE * (number - 1));
    }

    /** Returns the client addresses of the nodes. */
    List<Endpoint> endpoints() {
        return nodes().stream().map(LocalNode::endpoint).toList();
    }

    /** Returns the credentials with which the {@code store cluster} commands connect. */
    Credentials credentials() {
        return secure ? new LocalSecurity(directory).credentials() : Credentials.PLAIN;
    }

    /** Returns the endpoints in the format of {@code --endpoints}. */
    String endpointText() {
        StringJoiner text = new StringJoiner(",");
        endpoints().forEach(endpoint -> text.add(endpoint.toString()));
        return text.toString();
    }

    /** Returns the address of the web console on the first node. */
    String consoleUrl() {
        return (secure ? "https://" : "http://") + node(1).endpoint() + "/ui/";
    }

    /** Reads the layout that is saved in a directory. Returns empty if there is none. */
    static Optional<ClusterLayout> read(Path directory) {
        Path file = directory.resolve(FILE);
        // notExists is false in another user's unreadable directory, so the read below reports that error.
        if (Files.notExists(file) || Files.isRegularFile(directory)) {
            return Optional.empty();
        }
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(Files.readString(file)));
            return Optional.of(new ClusterLayout(
                    directory,
                    number(properties, "nodes"),
                    number(properties, "base-port"),
                    properties.getProperty("secure", "").equals("true"),
                    null,
                    ""));
        } catch (IOException e) {
            throw ClusterDirectory.unusable(directory, e);
        } catch (IllegalArgumentException e) {
            throw new LocalFailure(
                    "CLUSTER_DAMAGED",
                    file + " cannot be read: " + e.getMessage(),
                    "Correct the file, move the directory aside, or choose another one with --dir.",
                    ExitCode.FAILED);
        }
    }

    private static int number(Properties properties, String name) {
        String text = properties.getProperty(name, "");
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + ": \"" + text + "\" (expected: a number)");
        }
    }

    /** Returns the file with the master key of secret entries, which all nodes share. */
    Path masterKey() {
        return directory.resolve("master.key");
    }

    /** Saves the layout and writes the settings file of each node. */
    void write() throws IOException {
        if (secure) {
            new LocalSecurity(directory).prepare(nodes());
        }
        for (LocalNode node : nodes()) {
            ClusterDirectory.createPrivate(node.directory());
            Files.writeString(node.config(), config(node));
        }
        if (!Files.exists(masterKey())) {
            var _ = MasterKeyFile.add(masterKey());
        }
        Files.writeString(
                directory.resolve(FILE),
                "nodes=" + size + "\nbase-port=" + basePort + "\n" + (secure ? "secure=true\n" : ""));
    }

    private String config(LocalNode node) {
        StringBuilder yaml = new StringBuilder();
        yaml.append("# Written by `store cluster start`; later starts leave it as it is.\n");
        yaml.append("node:\n  name: ").append(node.name()).append('\n');
        yaml.append(DataDirectorySetting.line(node.data())).append('\n');
        yaml.append("client:\n  listen: ").append(node.endpoint()).append('\n');
        yaml.append("raft:\n  listen: ").append(node.raftEndpoint()).append('\n');
        if (secure) {
            yaml.append(LocalSecurity.settings(node));
            if (proxyCertificates != null) {
                yaml.append(LocalSecurity.proxySetting(proxyCertificates));
            }
        }
        yaml.append(ZOOKEEPER_PORT).append("  service-paths: [/services, /dubbo]\n");
        yaml.append("secrets:\n  key-file: ../")
                .append(masterKey().getFileName())
                .append('\n');
        yaml.append("cluster:\n  name: ")
                .append(
                        region.isEmpty()
                                ? "local"
                                : LocalRegions.contextName(region) + "\n  region: \"" + region + "\"")
                .append("\n  members:\n");
        for (LocalNode member : nodes()) {
            yaml.append("    - ").append(member.name()).append('=').append(member.raftEndpoint());
            yaml.append('/').append(member.endpoint()).append('\n');
        }
        return yaml.toString();
    }
}
