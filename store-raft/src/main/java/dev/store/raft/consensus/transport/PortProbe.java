package dev.store.raft.consensus.transport;

import dev.store.raft.PeerAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.Socket;

/** Finds out whether a process listens on a port of another member. */
public final class PortProbe {
    private static final int CONNECT_MS = 100;

    private PortProbe() {}

    /** Whether nobody listens there: the process has ended, or never was. May wait for a moment. */
    public static boolean refuses(String endpoint) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(PeerAddress.socket(endpoint), CONNECT_MS);
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            // Not reached in time, or not known by name: this says nothing of the process.
            return false;
        }
    }
}
