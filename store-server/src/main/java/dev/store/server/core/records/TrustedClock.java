package dev.store.server.core.records;

import dev.store.raft.Replica;
import java.util.concurrent.TimeUnit;

/**
 * A lower bound of the current time that does not depend on this member's wall clock: {@link Replica#independentTimeMs}, plus the
 * monotonic time since it was read.
 *
 * <p>A clock without a battery may start years ahead, and trusting it would compact all history at once. Ignoring time
 * that no member observed only keeps some history longer.
 */
public final class TrustedClock {
    private final Replica replica;
    private long creditedMs;
    private long atNanos;

    public TrustedClock(Replica replica) {
        this.replica = replica;
    }

    /**
     * Advances the bound and returns it.
     *
     * @param nanos monotonic time
     * @return milliseconds since the epoch; 0 while the log is empty
     */
    public long advance(long nanos) {
        long independentMs = replica.independentTimeMs();
        if (creditedMs == 0) {
            atNanos = nanos;
        }
        long passedMs = TimeUnit.NANOSECONDS.toMillis(nanos - atNanos);
        // Carry the sub-millisecond remainder over to the next call.
        atNanos += TimeUnit.MILLISECONDS.toNanos(passedMs);
        creditedMs = Math.max(creditedMs + passedMs, independentMs);
        return creditedMs;
    }
}
