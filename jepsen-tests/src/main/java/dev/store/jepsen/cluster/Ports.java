package dev.store.jepsen.cluster;

import dev.store.api.internal.FreePorts;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports on loopback. They are below the kernel's ephemeral range, so a killed node finds its port still free
 * when it restarts. The property {@code jepsen.ports} sets another range, such as {@code 28000-28999}.
 */
public final class Ports {
    private static final String[] RANGE =
            System.getProperty("jepsen.ports", "12000-31999").split("-", 2);
    private static final int FIRST = Integer.parseInt(RANGE[0]);
    private static final int LAST = Integer.parseInt(RANGE[1]);
    private static final int TRIES = 1_000;
    private static final Set<Integer> TAKEN = new HashSet<>();

    private Ports() {}

    /** Returns a port that is free now and that this JVM has not returned before. */
    public static synchronized int free() {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, LAST + 1);
            if (!TAKEN.contains(port) && FreePorts.isFree(port)) {
                TAKEN.add(port);
                return port;
            }
        }
        throw new HarnessException("no free port from " + FIRST + " to " + LAST + " after " + TRIES + " attempts");
    }
}
