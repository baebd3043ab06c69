package dev.store.raft.keyspace.apply;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.FeatureLevel;

/**
 * Limits the total size of the changes and results of one log entry. They are held in memory until they are written, on
 * every member, and again whenever the entry is replayed. A single oversized command would therefore put all members
 * into a crash loop.
 *
 * <p>The limits affect the result of applying an entry, so changing one requires a new {@link FeatureLevel}.
 */
public final class EntryBudget {
    /** The maximum number of changed keys. */
    static final int CHANGES = Limits.WRITE_KEYS;

    /**
     * The maximum size of the changes. A deletion counts its key plus {@link #CHANGE_BYTES}. A put also counts its
     * value three times.
     */
    public static final long BYTES = Limits.WRITE_BYTES;

    /** The memory overhead of a change, besides its key and value. */
    static final int CHANGE_BYTES = 64;

    /** The maximum size of the results. */
    public static final long RESULT_BYTES = 64L << 20;

    /** The maximum number of leases with the default heap. Every member holds all of them in memory. */
    static final int LEASES = Limits.LEASES;

    /** The end of a lease must not fail for its size, and takes about three times as much memory as its keys. */
    private static final long LEASE_BYTES = 16L << 20;

    private final boolean bounded;
    private final boolean boundsLeases;
    private final int heapDivisor;
    /** The size of the keys of ended leases, some of which are not charged as changes. */
    private long revokedBytes;

    private long changes;
    private long bytes;
    private long resultBytes;

    public EntryBudget(ApplyRules rules) {
        this(rules, 1);
    }

    EntryBudget(ApplyRules rules, int heapDivisor) {
        this.boundsLeases = rules.hasCleanup();
        this.heapDivisor = heapDivisor;
        this.bounded = rules.boundsEntries();
    }

    /** Whether the limits apply. The first release had none. */
    public boolean isBounded() {
        return bounded;
    }

    /** Fails if a command with this many changes does not fit into the entry. */
    void require(int moreChanges, long moreBytes) {
        require(moreChanges, moreBytes, 1);
    }

    /** Like the other overload, with limits that are divided by a {@link ApplyRules#heapDivisor}. */
    void require(int moreChanges, long moreBytes, int divisor) {
        int maxChanges = CHANGES / divisor;
        long maxBytes = BYTES / divisor;
        if (!bounded || (changes + moreChanges <= maxChanges && bytes + moreBytes <= maxBytes)) {
            return;
        }
        if (moreChanges > maxChanges || moreBytes > maxBytes) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "changes: more than " + (moreChanges > maxChanges ? maxChanges + " keys" : maxBytes + " bytes")
                            + " (expected: at most that at once; nothing was changed; go on in parts)");
        }
        throw overloaded();
    }

    /** Fails if a small heap could not end a lease with this many keys of this length. Their real total is at most four times the limit. */
    void requireLeaseFits(long leaseId, int keys, int keyBytes) {
        long max = LEASE_BYTES / heapDivisor / keyBytes;
        if (heapDivisor > 1 && keys > max) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "lease_id: " + leaseId + " would have " + keys + " keys (expected: at most " + max
                            + " of this length with the leader's heap)");
        }
    }

    /** Fails if the end of a lease must wait for the next entry. The first command of an entry always has room. */
    void requireRoomToRevoke() {
        if (boundsLeases && Math.max(bytes, revokedBytes) > LEASE_BYTES / heapDivisor) {
            throw overloaded();
        }
    }

    void spendRevoked(int keyBytes) {
        revokedBytes += keyBytes;
    }

    /** Charges a command's changes to the budget. */
    void spend(int moreChanges, long moreBytes) {
        changes += moreChanges;
        bytes += moreBytes;
    }

    /** Charges a command's result to the budget. Fails if the results of the entry become too large. */
    void spendResult(int moreBytes, int divisor) {
        // Lease and znode commands have already taken effect, and are charged nothing.
        if (bounded && moreBytes > 0 && resultBytes + moreBytes > RESULT_BYTES / divisor) {
            throw overloaded();
        }
        resultBytes += moreBytes;
    }

    private static StoreException overloaded() {
        return new StoreException(
                ErrorCode.OVERLOADED,
                "too many large commands at once; nothing was changed by this one (expected: sent again)");
    }
}
