package dev.store.raft.watch;

import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Schedules the periodic progress notifications of idle watchers. Used only by the dispatcher.
 *
 * <p>Each watcher has one entry in the queue, and events do not move it. Whether the watcher was idle is checked when
 * its entry is due.
 */
final class ProgressScheduler {
    private static final long COARSEST_NANOS = Duration.ofMillis(10).toNanos();

    /** A timer cannot be canceled, so this bounds how long a superseded one stays queued. */
    private static final long LONGEST_NANOS = Duration.ofSeconds(10).toNanos();

    private final TreeSet<Due> queue =
            new TreeSet<>(Comparator.comparingLong(Due::atNanos).thenComparingLong(Due::sequence));
    private final LongSupplier nanoClock;
    private final WatchTimer timer;
    private final Runnable onTime;
    private final long originNanos;
    private long armedNanos = Long.MAX_VALUE;
    private long sequence;

    /**
     * @param onTime is scheduled when {@link #run} has work to do
     */
    ProgressScheduler(LongSupplier nanoClock, WatchTimer timer, Runnable onTime) {
        this.nanoClock = nanoClock;
        this.timer = timer;
        this.onTime = onTime;
        this.originNanos = nanoClock.getAsLong();
    }

    /** The time since this object was created. Unlike the clock itself it never wraps, so times can be compared. */
    long now() {
        return nanoClock.getAsLong() - originNanos;
    }

    void add(HubWatcher watcher) {
        if (!watcher.spec().progressInterval().isZero()) {
            enqueue(watcher, now() + watcher.spec().progressInterval().toNanos());
            arm();
        }
    }

    void remove(HubWatcher watcher) {
        if (watcher.progressDue != null) {
            queue.remove(watcher.progressDue);
            watcher.progressDue = null;
        }
    }

    private void enqueue(HubWatcher watcher, long atNanos) {
        watcher.progressDue = new Due(atNanos, sequence++, watcher);
        queue.add(watcher.progressDue);
    }

    /** Sends progress notifications to the watchers that were idle. */
    void run(long dispatchedRevision, Wake wake) {
        long now = now();
        if (now < armedNanos) {
            // This timer was superseded. If it armed another, their number would only grow.
            return;
        }
        armedNanos = Long.MAX_VALUE;
        while (!queue.isEmpty() && queue.first().atNanos() <= now) {
            HubWatcher watcher = queue.first().watcher();
            remove(watcher);
            if (watcher.phase() == HubWatcher.Phase.ENDED) {
                continue;
            }
            long interval = watcher.spec().progressInterval().toNanos();
            long quietSince = watcher.lastOfferNanos;
            if (now - quietSince >= interval) {
                watcher.offerProgress(dispatchedRevision, false);
                wake.wake(watcher);
                quietSince = now;
            }
            enqueue(watcher, quietSince + interval);
        }
        arm();
    }

    private void arm() {
        if (queue.isEmpty()) {
            return;
        }
        long at = Math.min(queue.first().atNanos(), now() + LONGEST_NANOS);
        if (at < armedNanos) {
            armedNanos = at;
            timer.schedule(onTime, Duration.ofNanos(Math.max(COARSEST_NANOS, at - now())));
        }
    }

    /** Wakes the consumer of a watcher. */
    interface Wake {
        void wake(HubWatcher watcher);
    }

    /** The entry of a watcher. The sequence number tells entries of the same time apart. */
    record Due(long atNanos, long sequence, HubWatcher watcher) {}
}
