package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.PeerAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.Socket;

/** Checks whether a process listens on another member's port. */
public final class PortProbe {
    private static final int CONNECT_MS = 100;

    private PortProbe() {}

    /**
     * Whether the port refuses connections, which means that the process has exited or never started. May block
     * briefly.
     */
    public static boolean refuses(String endpoint) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(PeerAddress.socket(endpoint), CONNECT_MS);
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            // A timeout or an unknown host name says nothing about the process.
            return false;
        }
    }
}
