package dev.store.api.client;

import dev.store.api.Internal;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Exponential backoff with jitter. The upper bound doubles with each consecutive failure, up to a maximum. The delay is
 * random, between half the bound and the bound, so that clients that failed together do not retry together.
 *
 * @param firstNanos upper bound of the first delay
 * @param longestNanos upper bound of all delays
 */
@Internal
public record Backoff(long firstNanos, long longestNanos) {
    private static final int MOST_DOUBLINGS = 10;

    /** Creates a backoff with the given first and maximum upper bounds. */
    public static Backoff of(Duration first, Duration longest) {
        return new Backoff(first.toNanos(), longest.toNanos());
    }

    /**
     * Returns the next delay, in ns.
     *
     * @param failures number of failures before the latest one; a negative number counts as 0
     */
    public long pauseNanos(int failures) {
        long bound = boundNanos(failures);
        return bound / 2 + ThreadLocalRandom.current().nextLong(bound / 2 + 1);
    }

    /** Returns the next delay; see {@link #pauseNanos}. */
    public Duration pause(int failures) {
        return Duration.ofNanos(pauseNanos(failures));
    }

    long boundNanos(int failures) {
        return Math.min(longestNanos, firstNanos << Math.min(MOST_DOUBLINGS, Math.max(0, failures)));
    }
}
