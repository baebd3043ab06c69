package dev.store.server.discovery.registry;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the removal rate of a service's instances to a tenth of them per second, and at least one. A fault that makes
 * all instances look dead therefore cannot empty the service at once.
 */
final class RemovalBudget {
    private static final double SHARE_PER_SECOND = 0.1;
    private static final double NANOS = 1e9;

    private record Bucket(double tokens, long atNanos) {}

    private final Map<String, Bucket> buckets = new HashMap<>();

    /** Takes a token from the service's bucket. Returns whether one more instance may be removed now. */
    boolean tryAcquire(String service, int instances, long nowNanos) {
        double rate = Math.max(1, instances * SHARE_PER_SECOND);
        Bucket before = buckets.getOrDefault(service, new Bucket(rate, nowNanos));
        double tokens = Math.min(rate, before.tokens + rate * (nowNanos - before.atNanos) / NANOS);
        boolean may = tokens >= 1;
        buckets.put(service, new Bucket(may ? tokens - 1 : tokens, nowNanos));
        return may;
    }

    /** Drops the buckets that have filled up again, which takes a second. */
    void dropFull(long nowNanos) {
        buckets.values().removeIf(bucket -> nowNanos - bucket.atNanos >= NANOS);
    }

    int size() {
        return buckets.size();
    }

    void clear() {
        buckets.clear();
    }
}
