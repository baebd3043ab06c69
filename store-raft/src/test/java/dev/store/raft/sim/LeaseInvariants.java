package dev.store.raft.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks that no lease expires before the time that was promised to its owner. */
final class LeaseInvariants {
    private final SimTime time;
    private final Map<Long, Long> promisedNanos = new HashMap<>();
    private final Map<Long, Long> endedNanos = new HashMap<>();
    private final Set<Long> revoked = new HashSet<>();
    private int expired;

    LeaseInvariants(SimTime time) {
        this.time = time;
    }

    /** Records that a grant or keepalive was acknowledged, which promises the TTL from the time of the request. */
    void promised(long lease, long requestedNanos, long ttlMs) {
        long until = Math.max(promisedNanos.getOrDefault(lease, 0L), requestedNanos + ttlMs * 1_000_000);
        promisedNanos.put(lease, until);
        check(lease);
    }

    void revoked(long lease) {
        revoked.add(lease);
    }

    /** Records that a member applied the expiry of a lease. */
    void expired(long lease) {
        if (endedNanos.putIfAbsent(lease, time.nowNanos()) == null) {
            expired++;
            check(lease);
        }
    }

    int expired() {
        return expired;
    }

    private void check(long lease) {
        Long ended = endedNanos.get(lease);
        Long promised = promisedNanos.get(lease);
        if (ended != null && promised != null && ended < promised && !revoked.contains(lease)) {
            throw new InvariantViolation(
                    "Lease",
                    "never expires before its TTL has passed since the last acknowledged grant or keepalive",
                    "lease " + lease + " expired at " + ended / 1_000_000 + " ms, promised until "
                            + promised / 1_000_000 + " ms");
        }
    }
}
