package dev.store.raft.keyspace;

import dev.store.raft.v1.LogBatch;

/**
 * The versions of the state machine's behavior, like Kafka's metadata version or etcd's cluster version. All members
 * must apply an entry in the same way, even during a rolling upgrade, so each entry carries its feature level. The
 * leader raises the level once every member has reported that it supports it. Older entries keep their level.
 *
 * <p>The highest level of any applied entry is stored in the row {@code Rows.META_FORMAT}. A version that does not
 * support that level refuses to open the state.
 */
public final class FeatureLevel {
    /** The behavior of the first release. */
    public static final int FIRST = 1;

    /**
     * The changes and results of an entry are limited, see {@code EntryBudget}. Error messages are excluded from the
     * state hash.
     */
    public static final int BOUNDED = 2;

    /** Commands are authorized against the caller's permissions, see {@code AccessCheck}. */
    public static final int ACCESS = 3;

    /** Leases and operation ids belong to the principal that created them. */
    public static final int OWNERSHIP = 4;

    /** Commands and records that the protocol adapters need to match the real servers, such as values of etcd's maximum size. */
    public static final int ADAPTER_PARITY = 5;

    /**
     * Gateways, and traffic policies with authorization and other fields that older members cannot parse. The state machine is
     * unchanged, but an older member would serve xDS clients as if such a policy did not exist.
     */
    public static final int PROXY_POLICIES = 6;

    /** The limits on leases and client sessions follow the leader's heap, see {@link #heapFactor}. */
    public static final int FLEET = 7;

    /**
     * Records and fields that older members would ignore or drop, such as an operator's settings of an instance and new
     * gateway options. Older members would also authorize the new records differently.
     */
    public static final int APPLICATIONS = 8;

    /**
     * Secret entries, approval rules, canary releases that abort by themselves, and the formats INI and dotenv. Older
     * members would ignore a rule, and would serve a secret entry as an empty one.
     */
    public static final int PRODUCTION_CONFIG = 9;

    /** The command and the records of the ZooKeeper adapter. */
    public static final int ZOOKEEPER = 10;

    /**
     * The removal of records that have outlived their subject, such as deleted configuration entries, and the deletion of
     * namespaces. Older members assume that the record of an entry is never removed. Also {@link #heapDivisor}.
     */
    public static final int CLEANUP = 11;

    /** The import of another system's data, with the fields that only a server can set. */
    public static final int IMPORT = 12;

    /**
     * Change requests that hold a step of a plan, approval rules that follow references, secrets made plain, and the field
     * {@code consent} of traffic policies.
     */
    public static final int PLANS = 13;

    /** Links to other regions, their copies, and failover. Older members would take a copy for a local service, and let it be written. */
    public static final int REGIONS = 14;

    /** The highest level that this version supports. */
    public static final int NEWEST = REGIONS;

    private FeatureLevel() {}

    /** The feature level of an entry. Throws if this version does not support it. */
    public static int of(LogBatch batch, long index) {
        int level = Math.max(FIRST, batch.getLevel());
        if (level > NEWEST) {
            throw new IllegalStateException("log entry " + index + ": feature level " + level + " (expected: at most "
                    + NEWEST + "; the log was written by a newer version of Store)");
        }
        return level;
    }

    /** The factor by which an entry multiplies the limits on leases and client sessions. */
    public static int heapFactor(LogBatch batch) {
        return batch.getLevel() >= FLEET ? Math.max(1, batch.getHeapFactor()) : 1;
    }

    /** The number by which an entry divides the limits on the changes and results of writes to keys. */
    public static int heapDivisor(LogBatch batch) {
        return batch.getLevel() >= CLEANUP ? Math.max(1, batch.getHeapDivisor()) : 1;
    }
}
