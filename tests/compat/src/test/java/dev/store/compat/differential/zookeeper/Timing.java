package dev.store.compat.differential.zookeeper;

/**
 * The timers of both servers.
 *
 * @param containerCheckMillis the interval at which empty containers and expired TTL nodes are deleted
 */
record Timing(int minSessionMillis, int maxSessionMillis, int containerCheckMillis) {
    /** Nothing expires while a test runs, so every change has a request as its cause. */
    static final Timing SLOW = new Timing(4_000, 3_600_000, 3_600_000);

    static final Timing FAST = new Timing(1_000, 600_000, 100);
}
