package dev.store.raft.keyspace;

import dev.store.raft.v1.LogBatch;

/**
 * The rules by which commands are applied. All members must apply an entry by the same ones, also while they are upgraded one
 * after the other, so each entry says which: the leader names new rules once every member has said that it knows them, and
 * entries of an older log keep theirs.
 *
 * <p>The highest level that an entry has named is a row of the state, {@link Rows#META_FORMAT}. A version that does not know it
 * refuses to open such a state.
 */
public final class FeatureLevel {
    /** The rules of the first release. */
    public static final int FIRST = 1;

    /**
     * An entry of the log changes and answers only so much, see {@link EntryBudget}; and the text of an error is no part of
     * the state that members compare.
     */
    public static final int BOUNDED = 2;

    /** Commands are held against the rights of who asks, see {@link AccessCheck}. */
    public static final int ACCESS = 3;

    /** Leases and operation ids belong to the principal that created them. */
    public static final int OWNERSHIP = 4;

    /** Commands and records that the protocol adapters need to match the real servers, such as values of etcd's maximum size. */
    public static final int ADAPTER_PARITY = 5;

    /** The newest rules that this version knows. */
    public static final int NEWEST = ADAPTER_PARITY;

    private FeatureLevel() {}

    /** The rules for an entry. */
    static int of(LogBatch batch, long index) {
        int level = Math.max(FIRST, batch.getLevel());
        if (level > NEWEST) {
            throw new IllegalStateException("log entry " + index + ": feature level " + level + " (expected: at most "
                    + NEWEST + "; the log was written by a newer version of Store)");
        }
        return level;
    }
}
