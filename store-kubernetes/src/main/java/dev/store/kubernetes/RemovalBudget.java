package dev.store.kubernetes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the removals in any minute, so that a wrong flag or an emptied source cannot remove everything at once. */
final class RemovalBudget {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int perMinute;
    private final LongSupplier nanoClock;
    private final Deque<Long> recent = new ArrayDeque<>();

    RemovalBudget(int perMinute, LongSupplier nanoClock) {
        this.perMinute = perMinute;
        this.nanoClock = nanoClock;
    }

    synchronized boolean tryAcquire() {
        long now = nanoClock.getAsLong();
        while (!recent.isEmpty() && now - recent.getFirst() >= WINDOW_NANOS) {
            recent.removeFirst();
        }
        return recent.size() < perMinute && recent.add(now);
    }
}
