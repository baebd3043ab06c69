package dev.store.api.internal;

import dev.store.api.Internal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;

/**
 * Finds free TCP ports on loopback. They lie below the kernel's ephemeral range (ip(7), {@code ip_local_port_range}), so that no
 * outgoing connection takes one before its server has started.
 */
@Internal
public final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int LAST = 31_999;
    private static final int TRIES = 1_000;

    private FreePorts() {}

    /** Returns the given number of distinct ports, chosen at random. */
    public static List<Integer> take(int count) {
        Set<Integer> ports = new LinkedHashSet<>();
        for (int i = 0; i < TRIES && ports.size() < count; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, LAST + 1);
            if (isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IllegalStateException("free ports: " + ports.size() + " (expected: " + count + " between " + FIRST
                    + " and " + LAST + ")");
        }
        return List.copyOf(ports);
    }

    /** Returns the next free port of a sequence. Processes that run at the same time can each have their own sequence. */
    public static int next(IntSupplier candidates) {
        for (int i = 0; i < TRIES; i++) {
            int port = candidates.getAsInt();
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port among " + TRIES + " candidates");
    }

    /** Whether a server could listen on the port now. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
