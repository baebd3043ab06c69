package dev.store.server.core.transport;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** Tracks whether clients' connections wait to be served, so that optional work can leave the CPU to them. */
final class WaitingConnections {
    /** Clients reconnect in waves, so a long wait still counts for this long after its end. */
    static final Duration HOLD = Duration.ofSeconds(2);

    private final LongSupplier nanoClock;
    private final AtomicInteger count = new AtomicInteger();
    private volatile long heldUntilNanos;

    WaitingConnections(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.heldUntilNanos = nanoClock.getAsLong();
    }

    void enter() {
        count.incrementAndGet();
    }

    void leave(boolean waitedLong) {
        if (waitedLong) {
            heldUntilNanos = nanoClock.getAsLong() + HOLD.toNanos();
        }
        count.decrementAndGet();
    }

    boolean any() {
        return count.get() > 0 || nanoClock.getAsLong() - heldUntilNanos < 0;
    }
}
