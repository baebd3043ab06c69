package dev.store.server.node;

import dev.store.api.internal.PortOwner;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import dev.store.server.kernel.settings.Endpoint;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;

/**
 * Checks that an address can be bound before anything starts. The libraries that open it later give less helpful
 * errors, and one of them exits the process.
 */
final class PortCheck {
    private PortCheck() {}

    /**
     * Checks an address.
     *
     * @param key the setting that names it
     * @throws StartFailure if it cannot be bound
     */
    static void check(String key, Endpoint endpoint) {
        // The socket does not listen, or a script that waits for the port could take it for the node.
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(endpoint.host()), endpoint.port()));
        } catch (UnknownHostException e) {
            throw failure(key, endpoint, "the host is not known (expected: an address of this machine)", e);
        } catch (BindException e) {
            throw failure(
                    key,
                    endpoint,
                    reason(
                            key,
                            e,
                            "the port is in use"
                                    + PortOwner.of(endpoint.port())
                                            .map(owner -> " by process " + owner.pid() + " (" + owner.name() + ")")
                                            .orElse("")),
                    e);
        } catch (IOException e) {
            throw failure(key, endpoint, e.toString(), e);
        }
    }

    /** Checks an address for TCP, and if needed for UDP. */
    static void check(String key, Endpoint endpoint, boolean udp) {
        check(key, endpoint);
        if (!udp) {
            return;
        }
        try {
            new DatagramSocket(new InetSocketAddress(endpoint.host(), endpoint.port())).close();
        } catch (IOException e) {
            throw failure(key, endpoint, reason(key, e, "the UDP port is in use"), e);
        }
    }

    private static String reason(String key, IOException failure, String inUse) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("in use")) {
            return inUse + " (expected: a free one; stop that process or set " + key + ")";
        }
        if (message.contains("Permission denied")) {
            return "permission denied (expected: a port above 1023; set " + key
                    + ", or give the process the capability CAP_NET_BIND_SERVICE)";
        }
        return message + " (expected: an address of this machine)";
    }

    private static StartFailure failure(String key, Endpoint endpoint, String reason, IOException cause) {
        return new StartFailure(ExitCode.ADDRESS_UNAVAILABLE, key + ": " + endpoint + ": " + reason, cause);
    }
}
