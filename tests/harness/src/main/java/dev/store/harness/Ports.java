package dev.store.harness;

import dev.store.api.internal.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports on loopback. They are below the kernel's ephemeral range, so a killed node finds its port still free
 * when it restarts. The property {@code jepsen.ports} sets another range, such as {@code 28000-28999}.
 */
public final class Ports {
    /** Keeps the socket that claims this JVM's range from being collected and closed. */
    private static final List<ServerSocket> CLAIMS = new ArrayList<>();

    private static final PortRange RANGE = configuredRange();

    private Ports() {}

    /** Allocates a port that is free now. */
    public static int free() {
        return freeBlock(1);
    }

    /** Allocates consecutive ports that are free now, and returns the first. */
    public static int freeBlock(int count) {
        return RANGE.take(count, FreePorts::isFree);
    }

    /** Like {@link #freeBlock}, for a server that also listens on each port plus a distance. */
    public static int freeBlocks(int count, int distance) {
        return RANGE.take(
                count,
                port -> RANGE.contains(port + distance) && FreePorts.isFree(port) && FreePorts.isFree(port + distance));
    }

    private static PortRange configuredRange() {
        int offset = ThreadLocalRandom.current().nextInt();
        String range = System.getProperty("jepsen.ports");
        if (range != null) {
            String[] bounds = range.split("-", 2);
            return new PortRange(Integer.parseInt(bounds[0]), Integer.parseInt(bounds[1]), offset);
        }
        return PortRange.unclaimed(Ports::claim, offset);
    }

    private static boolean claim(int port) {
        try {
            return CLAIMS.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return false;
        }
    }
}
