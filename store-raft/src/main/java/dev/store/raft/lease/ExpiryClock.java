package dev.store.raft.lease;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The clock by which a leader counts TTLs. It stands still while Store itself keeps heartbeats from being served, which pauses all expiry (ADR 0038).
 *
 * <p>A pause is safe, because this clock never goes back and never runs faster than real time. Every argument of {@link LeaderLeaseKeeper}
 * needs only that a TTL on its clock lasts at least a TTL. The replicated lease clock is derived from this one, so a pause also
 * counts under the next leader.
 *
 * <p>A pause is sufficient, because each lease leaves it with the time that it had before. Nothing expires in a burst at the end, and a client
 * has its usual margin to finish its backoff.
 *
 * <p>A pause is bounded, because it spends an allowance of {@link #LONGEST_PAUSE}. Only time without trouble refills the allowance, at a
 * fifth of its length. Under one leader, a lease therefore expires at most the allowance plus a fifth of its TTL late.
 */
final class ExpiryClock {
    static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

    private static final int REFILL_DIVISOR = 5;

    /** A leader that has not called {@link #run} for this long is stalled, and reads no heartbeats either. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoClock;
    private final long originNanos;

    // All guarded by the keeper. Real times count from the origin, so they never wrap.
    private long readNanos;
    private long runsUntilNanos = Long.MAX_VALUE;
    private long pausedNanos;
    private long allowanceNanos = LONGEST_PAUSE.toNanos();

    ExpiryClock(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.originNanos = nanoClock.getAsLong();
    }

    /** The time since this clock was created, including pauses. */
    long realNanos() {
        return nanoClock.getAsLong() - originNanos;
    }

    /** The time since this clock was created, without pauses. */
    long now() {
        long real = realNanos();
        long running = Math.max(0, Math.min(real, runsUntilNanos) - readNanos);
        allowanceNanos = Math.min(LONGEST_PAUSE.toNanos(), allowanceNanos + running / REFILL_DIVISOR);
        long stopped = Math.min(allowanceNanos, real - readNanos - running);
        allowanceNanos -= stopped;
        pausedNanos += stopped;
        readNanos = real;
        return real - pausedNanos;
    }

    /** Lets the clock run for a second. */
    void run() {
        now();
        runsUntilNanos = readNanos + STALL_NANOS;
    }

    /** Stops the clock for as long as the allowance lasts. */
    void stop() {
        now();
        runsUntilNanos = readNanos;
    }

    /** Lets the clock run until the next call of {@link #run} or {@link #stop}. */
    void release() {
        now();
        runsUntilNanos = Long.MAX_VALUE;
    }

    boolean hasAllowance() {
        return allowanceNanos > 0;
    }

    /** The sum of all pauses. */
    Duration paused() {
        return Duration.ofNanos(pausedNanos);
    }
}
