package dev.store.cli.cluster;

import dev.store.api.internal.PortOwner;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Checks that a node's ports are free before the node is started. */
final class PortCheck {
    private static final int MAX_COMMAND_CHARACTERS = 60;

    private PortCheck() {}

    static void requireFree(LocalNode node) {
        require(node, node.clientPort(), "for clients");
        require(node, node.clientPort() + 1, "for other members");
    }

    private static void require(LocalNode node, int port, String what) {
        // Use SO_REUSEADDR as the node does, so that lingering connections of a node that was just killed do not count.
        // The socket does not listen, or a script that waits for the port could take it for the node.
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            String owner = PortOwner.of(port).map(PortCheck::describe).orElse("");
            throw new LocalFailure(
                    "PORT_IN_USE",
                    "port " + port + ", which " + node.name() + " needs " + what + ", is in use"
                            + (owner.isEmpty() ? "" : " by " + owner),
                    "Stop the process that uses the port, or start the cluster on other ports with --base-port.",
                    ExitCode.CONFLICT);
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
