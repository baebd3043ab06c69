package dev.store.raft.keyspace.rows;

import dev.store.raft.keyspace.LogPosition;

/**
 * The metadata row that is written with every entry: the applied position, revisions, clocks and state hash.
 *
 * @param applied the position of the last applied entry (etcd's consistent index)
 * @param revision the current revision
 * @param compactRevision the compaction revision
 * @param wallTimeMs the latest applied wall-clock timestamp
 * @param leaseTimeMs the lease clock
 * @param hash the rolling hash of everything applied
 */
public record MetaState(
        LogPosition applied, long revision, long compactRevision, long wallTimeMs, long leaseTimeMs, long hash) {
    public static final MetaState EMPTY = new MetaState(LogPosition.NONE, 0, 0, 0, 0, 0);

    public byte[] encode() {
        byte[] row = new byte[56];
        Rows.putLong(row, 0, applied.term());
        Rows.putLong(row, 8, applied.index());
        Rows.putLong(row, 16, revision);
        Rows.putLong(row, 24, compactRevision);
        Rows.putLong(row, 32, wallTimeMs);
        Rows.putLong(row, 40, leaseTimeMs);
        Rows.putLong(row, 48, hash);
        return row;
    }

    public static MetaState decode(byte[] row) {
        if (row.length != 56) {
            throw new IllegalStateException("meta row: " + row.length + " bytes (expected: 56)");
        }
        return new MetaState(
                new LogPosition(Rows.getLong(row, 0), Rows.getLong(row, 8)),
                Rows.getLong(row, 16),
                Rows.getLong(row, 24),
                Rows.getLong(row, 32),
                Rows.getLong(row, 40),
                Rows.getLong(row, 48));
    }

    /** The state after a jump to a revision, which also becomes the compaction revision. */
    public MetaState jumpedTo(long leapRevision) {
        return new MetaState(applied, leapRevision, leapRevision, wallTimeMs, leaseTimeMs, hash);
    }

    public MetaState withApplied(LogPosition position) {
        return new MetaState(position, revision, compactRevision, wallTimeMs, leaseTimeMs, hash);
    }
}
