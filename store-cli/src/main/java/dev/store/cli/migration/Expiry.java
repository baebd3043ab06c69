package dev.store.cli.migration;

import dev.store.api.v1.ImportedLease;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a server deletes an entry by itself: a lease, or the type of a znode.
 *
 * @param leaseId 0 for a znode
 * @param ttlMillis 0 for a container, and for a lease that was read from Store
 * @param deadlineNanos when a lease of the source expires, by {@link System#nanoTime}
 */
record Expiry(long leaseId, long ttlMillis, long deadlineNanos) {
    /** The loss of an entry that would expire this soon is no loss. All other entries are <em>lasting</em>. */
    static final long SOON_MILLIS = 60_000;

    /** A key whose lease has more time left is data, such as a token, and not the heartbeat of a running program. */
    static final long LONG_MILLIS = 600_000;

    static Expiry ofZnode(long ttlMillis) {
        return new Expiry(0, ttlMillis, 0);
    }

    /** The id of the lease; 0 if there is none. */
    static long leaseOf(@Nullable Expiry expiry) {
        return expiry == null ? 0 : expiry.leaseId;
    }

    /** Store itself compares the TTL of a lease, whenever the lease is imported. */
    static boolean same(@Nullable Expiry one, @Nullable Expiry other) {
        return leaseOf(one) == 0 ? Objects.equals(one, other) : leaseOf(one) == leaseOf(other);
    }

    boolean isLongLease() {
        return leaseId != 0 && toLease().getRemainingMs() > LONG_MILLIS;
    }

    ImportedLease toLease() {
        long remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        return ImportedLease.newBuilder()
                .setLeaseId(leaseId)
                .setTtlMs(ttlMillis)
                .setRemainingMs(Math.max(1, Math.min(ttlMillis, remainingMillis)))
                .build();
    }
}
