package dev.store.server.node.runtime;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.function.LongSupplier;

/**
 * Enlarges the young generation of the serial collector once the node is under load. The launcher starts it small, because even
 * an idle node keeps all of it resident. The collector resizes it only after a full collection, so this class requests one,
 * early, while the heap holds little and the pause is short.
 */
public final class YoungGeneration {
    /** Collections at up to this rate cost less than 1 % of a core. */
    private static final int TOLERATED_PER_SECOND = 1;

    /** The collections above that rate that count as load. The warm-up of a node stays below this. */
    private static final int MAX_EXCESS = 16;

    private static final long MANY_LEASES = 500;
    private static final long SMALL_EDEN_BYTES = 16 << 20;

    private final LongSupplier collections;
    private final Runnable enlarge;
    private long seen;
    private long excess;
    private boolean enlarged;

    YoungGeneration(LongSupplier collections, Runnable enlarge) {
        this.collections = collections;
        this.enlarge = enlarge;
        this.seen = collections.getAsLong();
    }

    /** The young generation of this JVM. With another collector, or with a fixed size, it is left alone. */
    public static YoungGeneration ofProcess() {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector.getName().equals("Copy")) {
                return new YoungGeneration(collector::getCollectionCount, YoungGeneration::collectIfSmall);
            }
        }
        return new YoungGeneration(() -> 0, () -> {});
    }

    private static void collectIfSmall() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = pool.getUsage();
            if (pool.getName().equals("Eden Space")
                    && usage.getCommitted() < Math.min(SMALL_EDEN_BYTES, usage.getMax())) {
                System.gc();
            }
        }
    }

    /** Checks once. One thread calls it every second. */
    public void check() {
        long count = collections.getAsLong();
        excess = Math.max(0, excess + count - seen - TOLERATED_PER_SECOND);
        seen = count;
        enlargeIf(excess > MAX_EXCESS);
    }

    /** Enlarges the generation at once if the owners of many leases are about to reconnect. Call it before the first check. */
    public void expectOwnersOf(long leases) {
        enlargeIf(leases >= MANY_LEASES);
    }

    private void enlargeIf(boolean underLoad) {
        if (underLoad && !enlarged) {
            enlarged = true;
            enlarge.run();
        }
    }
}
