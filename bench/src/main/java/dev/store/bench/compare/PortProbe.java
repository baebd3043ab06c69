package dev.store.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;

/** Probes the client ports of nodes that are starting. */
final class PortProbe {
    private static final int TIMEOUT_MILLIS = 100;

    private final List<String> endpoints;

    PortProbe(List<String> endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns the number of a node that accepts connections, if there is one. */
    Optional<Integer> anyOpen() {
        for (int node = 0; node < endpoints.size(); node++) {
            String endpoint = endpoints.get(node);
            int colon = endpoint.lastIndexOf(':');
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(
                                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1))),
                        TIMEOUT_MILLIS);
                return Optional.of(node);
            } catch (IOException e) {
                // The node does not listen yet.
            }
        }
        return Optional.empty();
    }
}
