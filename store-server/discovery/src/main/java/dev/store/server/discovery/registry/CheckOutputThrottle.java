package dev.store.server.discovery.registry;

import dev.store.server.discovery.request.CheckId;
import dev.store.server.kernel.collections.BoundedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Throttles writes of a check's output while its status is unchanged. Outputs often contain times or counters, and
 * would otherwise cause a log entry for each probe. A new status is always written. The newest throttled output is kept
 * until it may be written.
 */
final class CheckOutputThrottle {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MAX_TRACKED = 10_000;

    private final LongSupplier nanoClock;
    private final Map<CheckId, Long> writtenNanos = bounded();
    private final Map<CheckId, Runnable> waiting = bounded();

    CheckOutputThrottle(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Whether a new output may be written now; if so, it counts as written. */
    synchronized boolean mayWrite(CheckId check) {
        long now = nanoClock.getAsLong();
        Long last = writtenNanos.get(check);
        if (last != null && now - last < INTERVAL_NANOS) {
            return false;
        }
        writtenNanos.remove(check);
        writtenNanos.put(check, now);
        return true;
    }

    /** Defers a throttled write. A newer output replaces it. */
    synchronized void defer(CheckId check, Runnable write) {
        waiting.put(check, write);
    }

    /** Discards the deferred write, because a newer output has arrived. */
    synchronized void discard(CheckId check) {
        waiting.remove(check);
    }

    /** Removes and returns the deferred writes that are due. */
    synchronized List<Runnable> due() {
        long now = nanoClock.getAsLong();
        List<Runnable> due = new ArrayList<>();
        for (Iterator<Map.Entry<CheckId, Runnable>> all = waiting.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<CheckId, Runnable> one = all.next();
            Long last = writtenNanos.get(one.getKey());
            if (last == null || now - last >= INTERVAL_NANOS) {
                due.add(one.getValue());
                all.remove();
            }
        }
        return due;
    }

    private static <V> Map<CheckId, V> bounded() {
        return BoundedMap.fifo(MAX_TRACKED);
    }
}
