package dev.store.bench.load;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Records lock grants as events. An uncontended grant is timed from the request. A contended grant is timed from the
 * moment at which the previous holder began to release the lock.
 */
public final class LockGrantTimer {
    private final LatencyRecorder timings;
    private final boolean contended;
    private final AtomicLong lastReleaseNanos = new AtomicLong(Long.MIN_VALUE);

    /** Creates a timer for one contended lock, or for one lock per client. */
    public LockGrantTimer(LatencyRecorder timings, boolean contended) {
        this.timings = timings;
        this.contended = contended;
    }

    /** Records the grant of a lock that was requested at {@code requestedNanos}. */
    public void granted(long requestedNanos) {
        long free = contended ? Math.max(lastReleaseNanos.get(), requestedNanos) : requestedNanos;
        timings.event(System.nanoTime() - free);
    }

    /** Records that the holder is about to release the lock. */
    public void releasing() {
        lastReleaseNanos.set(System.nanoTime());
    }
}
