package dev.store.server.kernel.concurrent;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clock that stamps a node's writes and times its jobs that delete data. A test advances it instead of waiting. Thread-safe.
 */
public final class RetentionClock implements InstantSource {
    private final AtomicLong skippedNanos = new AtomicLong();

    public long nanoTime() {
        return System.nanoTime() + skippedNanos.get();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis() + skippedNanos.get() / 1_000_000;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /** Lets time pass at once. Leases and timeouts are not affected. */
    public void advance(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }
}
