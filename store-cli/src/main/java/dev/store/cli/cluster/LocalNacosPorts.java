package dev.store.cli.cluster;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The ports on which the nodes of a local cluster serve Nacos' clients.
 *
 * @param first the HTTP port of the first node
 */
record LocalNacosPorts(ClusterLayout layout, int first) {
    /** Nacos' clients add this to the configured port. */
    private static final int GRPC_OFFSET = 1_000;

    LocalNacosPorts {
        int last = ClusterLayout.PORT_MAX - GRPC_OFFSET - LocalNode.PORTS_PER_NODE * layout.size();
        if (first < ClusterLayout.PORT_MIN || first > last) {
            throw new IllegalArgumentException(
                    "--nacos-port: " + first + " (expected: " + ClusterLayout.PORT_MIN + " to " + last + ")");
        }
    }

    /** The addresses, as Nacos' clients take them. */
    String addresses() {
        return String.join(",", layout.nodes().stream().map(this::address).toList());
    }

    /** Fails unless each node has its port already, or is stopped and can get it. */
    void check(List<LocalNode> stopped) throws IOException {
        for (LocalNode node : withoutPort()) {
            if (settings(node).lines().anyMatch(line -> line.startsWith("nacos"))) {
                throw new LocalFailure(
                        "OTHER_PLAN",
                        node.config() + " already has other settings for Nacos",
                        "Set nacos.listen in each node's store.yaml, and start the cluster without --nacos-port.",
                        ExitCode.CONFLICT);
            }
            if (!stopped.contains(node)) {
                throw new LocalFailure(
                        "ALREADY_RUNS",
                        "the cluster in " + layout.directory() + " is running without Nacos' ports",
                        "Run `store cluster stop`, which keeps the data, and then this command again.",
                        ExitCode.CONFLICT);
            }
        }
        for (LocalNode node : stopped) {
            PortCheck.require(node, port(node), "for Nacos' HTTP API", "--nacos-port");
            PortCheck.require(node, port(node) + GRPC_OFFSET, "for Nacos' gRPC protocol", "--nacos-port");
        }
    }

    /** Adds the ports to the nodes' settings files, so that later starts keep them. */
    void write() throws IOException {
        for (LocalNode node : withoutPort()) {
            Files.writeString(node.config(), setting(node), StandardOpenOption.APPEND);
        }
    }

    private List<LocalNode> withoutPort() throws IOException {
        List<LocalNode> nodes = new ArrayList<>();
        for (LocalNode node : layout.nodes()) {
            if (!settings(node).contains(setting(node))) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    private static String settings(LocalNode node) throws IOException {
        return Files.exists(node.config()) ? Files.readString(node.config()) : "";
    }

    private String setting(LocalNode node) {
        return "\nnacos:\n  listen: " + address(node) + "\n";
    }

    private String address(LocalNode node) {
        return LocalNode.HOST + ":" + port(node);
    }

    private int port(LocalNode node) {
        return first + node.clientPort() - layout.basePort();
    }
}
