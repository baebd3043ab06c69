package dev.store.raft.keyspace;

import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.v1.Incarnation;
import dev.store.raft.v1.LogBatch;
import java.nio.charset.StandardCharsets;

/**
 * The cluster that a state belongs to since it was last restored from a backup.
 *
 * @param clusterId id of the restored cluster; empty if the state never was restored, or before this was written down
 * @param firstRevision the revision at which it began, above all that were given before; 0 if it never was restored
 * @param firstIndex the place in its log at which it began; 0 if it never was restored
 */
public record ClusterIncarnation(String clusterId, long firstRevision, long firstIndex) {
    /**
     * Revisions that a clock counts for each second: no cluster writes so many for all of its life, so that clock is
     * ahead of each. It stays below 2^53, above which JavaScript rounds, for 2,800 years.
     */
    public static final long REVISIONS_A_SECOND = 100_000;

    /** That of a state that was never restored. */
    public static final ClusterIncarnation FIRST = new ClusterIncarnation("", 0, 0);

    static ClusterIncarnation read(OrderedReader reader) {
        byte[] row = reader.get(Rows.META_INCARNATION);
        return row == null
                ? FIRST
                : new ClusterIncarnation(
                        new String(row, 16, row.length - 16, StandardCharsets.UTF_8),
                        Rows.getLong(row, 0),
                        Rows.getLong(row, 8));
    }

    byte[] encode() {
        byte[] id = clusterId.getBytes(StandardCharsets.UTF_8);
        byte[] row = new byte[16 + id.length];
        Rows.putLong(row, 0, firstRevision);
        Rows.putLong(row, 8, firstIndex);
        System.arraycopy(id, 0, row, 16, id.length);
        return row;
    }

    /** Whether a lease is from before the restore. */
    public boolean isOlder(LeaseState lease) {
        // Epochs begin with the place in the log.
        return lease.epoch() >> 20 < firstIndex;
    }

    /** The one that an entry begins in a state at a revision; this one if it begins none. */
    ClusterIncarnation after(LogBatch batch, long revision, long index) {
        Incarnation next = batch.getIncarnation();
        return !batch.hasIncarnation() || next.getClusterId().equals(clusterId)
                ? this
                : new ClusterIncarnation(
                        next.getClusterId(),
                        next.getRevision() > revision ? next.getRevision() : revision + next.getLeap(),
                        index);
    }
}
