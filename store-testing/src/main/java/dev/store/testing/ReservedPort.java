package dev.store.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A free loopback TCP port that stays reserved for one node, also while the node is stopped.
 *
 * <p>Members must know each other's ports before they start, so they cannot bind port 0. The reservation is a UDP socket on the
 * same port number: only one process can bind it, and the kernel releases it when that process dies. The range lies below the
 * ephemeral ports of Linux and macOS, so an outgoing connection cannot take the port either.
 */
final class ReservedPort implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int FIRST = 32_000;
    private static final int COUNT = 768;

    private final DatagramSocket reservation;
    private final int port;

    private ReservedPort(DatagramSocket reservation, int port) {
        this.reservation = reservation;
        this.port = port;
    }

    static ReservedPort reserve() {
        return reserve(FIRST, COUNT);
    }

    static ReservedPort reserve(int first, int count) {
        // A random start makes it unlikely that a leftover client of a closed cluster reaches the next one.
        int offset = ThreadLocalRandom.current().nextInt(count);
        IOException last = null;
        for (int i = 0; i < count; i++) {
            try {
                return take(first + (offset + i) % count);
            } catch (IOException e) {
                last = e;
            }
        }
        throw new IllegalStateException(
                "no free port on " + HOST + " between " + first + " and " + (first + count - 1)
                        + "; close the embedded clusters that are no longer needed",
                last);
    }

    private static ReservedPort take(int port) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
        DatagramSocket reservation = new DatagramSocket(address);
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
            return new ReservedPort(reservation, port);
        } catch (IOException e) {
            reservation.close();
            throw e;
        }
    }

    int port() {
        return port;
    }

    String endpoint() {
        return HOST + ":" + port;
    }

    @Override
    public void close() {
        reservation.close();
    }
}
