package dev.store.api.discovery;

/** A load-balancing algorithm. */
public enum Balancing {
    /** Round robin. */
    ROUND_ROBIN,
    /** Uniformly random. */
    RANDOM,
    /** Smooth weighted round robin, which interleaves the instances instead of sending bursts to the heaviest one. */
    WEIGHTED,
    /** Power of two choices: of two random instances, the one with fewer calls in flight relative to its weight. */
    LEAST_REQUESTS,
    /** Power of two choices: of two random instances, the one with the lower expected latency (peak EWMA). */
    PEAK_EWMA,
    /**
     * Consistent hashing, which sends equal keys to the same instance. Loads are bounded, so a hot key overloads none.
     */
    CONSISTENT_HASH
}
