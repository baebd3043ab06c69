package dev.store.server.core.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The monotonic clock of a node's jobs that delete data after a time. A test advances it instead of waiting. Thread-safe. */
public final class RetentionClock {
    private final AtomicLong skippedNanos = new AtomicLong();

    public long nanoTime() {
        return System.nanoTime() + skippedNanos.get();
    }

    /** Lets time pass at once. Leases and timeouts are not affected. */
    public void advance(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }
}
