package dev.store.cli.migration;

import dev.store.api.Limits;
import dev.store.server.etcd.v3.LeaseTimeToLiveResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The deadlines of etcd's leases. No watch reports a renewal, so a lease is read again when half of its remaining time has passed. */
final class EtcdLeases {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LongFunction<LeaseTimeToLiveResponse> timeToLive;
    private final Map<Long, Known> known = new HashMap<>();
    private long polledNanos = System.nanoTime();

    /** The latest deadline that passed before its renewal was read. */
    private long missedNanos = polledNanos;

    /**
     * @param staleNanos when the lease must be read again
     */
    private record Known(Expiry expiry, long staleNanos) {
        boolean isStale() {
            return System.nanoTime() - staleNanos > 0;
        }
    }

    EtcdLeases(LongFunction<LeaseTimeToLiveResponse> timeToLive) {
        this.timeToLive = timeToLive;
    }

    void clear() {
        known.clear();
    }

    /** Returns null if the lease has expired. */
    @Nullable
    Expiry get(long id) {
        Known cached = known.get(id);
        if (cached != null && !cached.isStale()) {
            return cached.expiry;
        }
        LeaseTimeToLiveResponse lease = timeToLive.apply(id);
        if (lease.getTTL() < 0 || lease.getGrantedTTL() <= 0) {
            known.remove(id);
            return null;
        }
        long now = System.nanoTime();
        long deadlineNanos = cached == null ? now : cached.expiry.deadlineNanos();
        if (now - deadlineNanos > 0 && deadlineNanos - missedNanos > 0) {
            missedNanos = deadlineNanos;
        }
        // etcd rounds down to seconds, and a lease must not expire early.
        long remainingNanos = TimeUnit.SECONDS.toNanos(Math.min(lease.getTTL() + 1, lease.getGrantedTTL()));
        Expiry expiry = new Expiry(id, TimeUnit.SECONDS.toMillis(lease.getGrantedTTL()), now + remainingNanos);
        known.put(id, new Known(expiry, now + remainingNanos / 2));
        return expiry;
    }

    /** Reads the stale leases again, and returns those that still exist and that Store can have. */
    List<Expiry> renewed() {
        List<Expiry> alive = new ArrayList<>();
        if (System.nanoTime() - polledNanos >= POLL_NANOS) {
            for (Known lease : known.values().stream().filter(Known::isStale).toList()) {
                Optional.ofNullable(get(lease.expiry.leaseId()))
                        .filter(EtcdLeases::fits)
                        .ifPresent(alive::add);
            }
            polledNanos = System.nanoTime();
        }
        return alive;
    }

    /** Whether a lease that lives on in etcd may have expired in Store since a moment. */
    boolean missedRenewalSince(long nanos) {
        return missedNanos - nanos > 0;
    }

    static boolean fits(Expiry lease) {
        return lease.leaseId() > 0 && lease.ttlMillis() <= Limits.LEASE_TTL_MAX.toMillis();
    }
}
