package dev.store.cli.cluster;

import dev.store.api.internal.PortOwner;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.Optional;

/** Checks that a node's ports are free before the node is started. */
final class PortCheck {
    private static final int MAX_COMMAND_CHARACTERS = 60;

    private PortCheck() {}

    static void requireFree(LocalNode node) {
        require(node, node.clientPort(), "for clients", "--base-port");
        require(node, node.clientPort() + 1, "for other members", "--base-port");
    }

    /** A warning if the node will run without its ZooKeeper port, which is also the default port of the Kubernetes sync. */
    static Optional<String> zooKeeperWarning(LocalNode node) throws IOException {
        if (!Files.exists(node.config()) || !Files.readString(node.config()).contains(ClusterLayout.ZOOKEEPER_PORT)) {
            return Optional.empty();
        }
        int port = node.clientPort() + 4;
        return conflict(port)
                .map(use -> "warning: " + node.name() + " runs without its ZooKeeper port, because port " + port + " "
                        + use);
    }

    /** @param option moves the port */
    static void require(LocalNode node, int port, String what, String option) {
        Optional<String> use = conflict(port);
        if (use.isPresent()) {
            throw new LocalFailure(
                    "PORT_IN_USE",
                    "port " + port + ", which " + node.name() + " needs " + what + ", " + use.get(),
                    "Stop the process that uses the port, or start the cluster on other ports with " + option + ".",
                    ExitCode.CONFLICT);
        }
    }

    /** Says that a port is in use, and by which process; empty if it is free. */
    private static Optional<String> conflict(int port) {
        // Use SO_REUSEADDR as the node does, so that lingering connections of a node that was just killed do not count.
        // The socket does not listen, or a script that waits for the port could take it for the node.
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("is in use"
                    + PortOwner.of(port).map(owner -> " by " + describe(owner)).orElse(""));
        }
    }

    private static String describe(PortOwner owner) {
        String command = owner.command();
        String shortened = command.length() <= MAX_COMMAND_CHARACTERS
                ? command
                : command.substring(0, MAX_COMMAND_CHARACTERS) + "…";
        return "process " + owner.pid() + " (" + shortened + ")";
    }
}
