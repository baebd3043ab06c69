package dev.store.jepsen.cluster;

import dev.store.api.internal.FreePorts;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports on loopback. They lie below the range from which the kernel takes ports of outgoing connections, so
 * that a node that was killed finds its port free again. The property {@code jepsen.ports}, as in {@code 28000-28999}, names
 * others.
 */
public final class Ports {
    private static final String[] RANGE =
            System.getProperty("jepsen.ports", "12000-31999").split("-", 2);
    private static final int FIRST = Integer.parseInt(RANGE[0]);
    private static final int LAST = Integer.parseInt(RANGE[1]);
    private static final int TRIES = 1_000;
    private static final Set<Integer> TAKEN = new HashSet<>();

    private Ports() {}

    /** A port that nobody listens on now and that was not given out before. */
    public static synchronized int free() {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, LAST + 1);
            if (!TAKEN.contains(port) && FreePorts.isFree(port)) {
                TAKEN.add(port);
                return port;
            }
        }
        throw new RigException("no free port among " + FIRST + " to " + LAST + " in " + TRIES + " tries");
    }
}
