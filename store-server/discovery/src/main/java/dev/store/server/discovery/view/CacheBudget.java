package dev.store.server.discovery.view;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the memory of decoded instances and encoded responses, which instances and snapshots cache in their own fields. While
 * the budget is used up, readers compute what is missing and do not keep it, so a scan of all services evicts nothing. The view
 * then clears the whole cache from time to time, and the services that are read most often return to it first.
 */
final class CacheBudget {
    private static final long CLEAR_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();

    private final LongSupplier maxBytes;

    /** Approximate, because readers race with each other and with the view thread. Each clearing corrects it. */
    private final AtomicLong heldBytes = new AtomicLong();

    /** Used only by the timer thread. */
    private long nextClearNanos = Long.MIN_VALUE;

    CacheBudget(LongSupplier maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Whether a value of this size may be cached. If so, it is counted. */
    boolean tryAcquire(long bytes) {
        if (heldBytes.get() >= maxBytes.getAsLong()) {
            return false;
        }
        heldBytes.addAndGet(bytes);
        return true;
    }

    void release(long bytes) {
        heldBytes.addAndGet(-bytes);
    }

    /** Runs {@code clear} if the cache is full and was not cleared recently, or if its limit has fallen far below its size. */
    void clearIfDue(long nowNanos, Runnable clear) {
        long max = maxBytes.getAsLong();
        long held = heldBytes.get();
        if (held - max > max / 4 || (held >= max && nowNanos >= nextClearNanos)) {
            clear.run();
            heldBytes.set(0);
            nextClearNanos = nowNanos + CLEAR_INTERVAL_NANOS;
        }
    }
}
