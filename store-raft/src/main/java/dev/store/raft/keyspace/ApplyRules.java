package dev.store.raft.keyspace;

import dev.store.raft.v1.LogBatch;

/**
 * The rules by which a log entry of a {@link FeatureLevel} is applied. Leaders write no level below {@link FeatureLevel#MINIMUM}, but data
 * directories and continuous backups hold logs with every older one, and their replay must give the same state hashes. This is the only
 * class that knows those levels. The levels that it does not name changed nothing in the state machine.
 */
public record ApplyRules(int level) {
    /** The rules of an entry without a level, and of an empty state. */
    public static final ApplyRules FIRST = new ApplyRules(1);

    public static final ApplyRules NEWEST = new ApplyRules(FeatureLevel.NEWEST);

    /** The rules of an entry. Throws if this version does not support its level. */
    public static ApplyRules of(LogBatch batch, long index) {
        int level = Math.max(FIRST.level, batch.getLevel());
        if (level > FeatureLevel.NEWEST) {
            throw new IllegalStateException("log entry " + index + ": feature level " + level + " (expected: at most "
                    + FeatureLevel.NEWEST + "; the log was written by a newer version of Store)");
        }
        return new ApplyRules(level);
    }

    /** The changes and results of an entry are limited ({@code EntryBudget}), and the state hash excludes error messages. */
    public boolean boundsEntries() {
        return level >= 2;
    }

    /** Commands are authorized against the caller's permissions ({@code AccessCheck}). */
    public boolean authorizes() {
        return level >= 3;
    }

    /** Leases and operation ids belong to the principal that created them. */
    public boolean hasOwners() {
        return level >= 4;
    }

    /** A command can ask for etcd's rules for transactions. */
    public boolean hasEtcdRules() {
        return level >= 5;
    }

    /** The factor by which an entry multiplies the limits on leases and client sessions. */
    public int heapFactor(LogBatch batch) {
        return level >= 7 ? Math.max(1, batch.getHeapFactor()) : 1;
    }

    /** The command of the ZooKeeper adapter exists. */
    public boolean hasZnodes() {
        return level >= 10;
    }

    /** A command can purge records, and the revocation of a lease counts against the limits of its entry. */
    public boolean hasCleanup() {
        return level >= 11;
    }

    /** The number by which an entry divides the limits on the changes and results of writes to keys. */
    public int heapDivisor(LogBatch batch) {
        return hasCleanup() ? Math.max(1, batch.getHeapDivisor()) : 1;
    }

    /** The command that imports another system's data exists, and the writes of a ZooKeeper multi are applied in any order. */
    public boolean hasImports() {
        return level >= 12;
    }

    /** Whether a revocation can name the keys that it expects on its lease. */
    public boolean checksRevocations() {
        return level >= 15;
    }
}
