package dev.store.server.node.runtime;

import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A watchdog that detects when direct memory has run out. The resulting errors often go unreported: for example, the
 * thread that writes the Ratis log dies silently, and the member would keep running without a log.
 */
public final class DirectMemoryWatchdog {
    /** Direct memory counts as exhausted if this much cannot be allocated. */
    private static final int PROBE_BYTES = 1 << 20;

    /** This many consecutive checks must fail, so that a brief shortage is tolerated. */
    static final int MAX_FAILURES = 10;

    private final LongSupplier leftBytes;
    private final Runnable probe;
    private final Consumer<OutOfMemoryError> fatal;
    private int failures;

    /**
     * Creates a watchdog.
     *
     * @param leftBytes the free direct memory, not counting what garbage collection could free
     * @param probe allocates some direct memory and frees it
     */
    DirectMemoryWatchdog(LongSupplier leftBytes, Runnable probe, Consumer<OutOfMemoryError> fatal) {
        this.leftBytes = leftBytes;
        this.probe = probe;
        this.fatal = fatal;
    }

    public static DirectMemoryWatchdog ofProcess(Consumer<OutOfMemoryError> fatal) {
        BufferPoolMXBean pool = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(each -> each.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        long max = PlatformDependent.estimateMaxDirectMemory();
        return new DirectMemoryWatchdog(
                () -> max - pool.getMemoryUsed(),
                () -> PlatformDependent.allocateDirect(PROBE_BYTES).clean(),
                fatal);
    }

    /** Checks once. Call it every second. */
    public void check() {
        OutOfMemoryError lack = leftBytes.getAsLong() > 2 * PROBE_BYTES ? null : tryProbe();
        failures = lack == null ? 0 : failures + 1;
        if (lack != null && failures == MAX_FAILURES) {
            fatal.accept(lack);
        }
    }

    private @Nullable OutOfMemoryError tryProbe() {
        try {
            probe.run();
            return null;
        } catch (OutOfMemoryError e) {
            return e;
        }
    }
}
