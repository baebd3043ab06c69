package dev.store.jepsen.cluster;

import dev.store.api.internal.FreePorts;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports on loopback. They are below the kernel's ephemeral range, so a killed node finds its port still free
 * when it restarts. The property {@code jepsen.ports} sets another range, such as {@code 28000-28999}.
 */
public final class Ports {
    private static final PortRange RANGE = configuredRange();

    private Ports() {}

    /** Allocates a port that is free now. */
    public static int free() {
        return freeBlock(1);
    }

    /** Allocates consecutive ports that are free now, and returns the first. */
    static int freeBlock(int count) {
        return RANGE.take(count, FreePorts::isFree);
    }

    private static PortRange configuredRange() {
        int offset = ThreadLocalRandom.current().nextInt();
        String range = System.getProperty("jepsen.ports");
        if (range != null) {
            String[] bounds = range.split("-", 2);
            return new PortRange(Integer.parseInt(bounds[0]), Integer.parseInt(bounds[1]), offset);
        }
        Integer fork = Integer.getInteger("jepsen.fork");
        return fork == null ? new PortRange(PortRange.FIRST, PortRange.LAST, offset) : PortRange.ofFork(fork, offset);
    }
}
