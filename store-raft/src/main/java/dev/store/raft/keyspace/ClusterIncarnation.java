package dev.store.raft.keyspace;

import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Incarnation;
import dev.store.raft.v1.LogBatch;

/**
 * Identifies the latest restore from a backup in the history of a state. Each restore starts a new "incarnation" of the
 * cluster, with its own cluster id and first revision.
 *
 * @param clusterId the id of the restored cluster; empty if the state was never restored, or only by a version that did
 *     not record it
 * @param firstRevision the first revision of the incarnation, above all earlier ones; 0 if the state was never restored
 * @param firstIndex the log index at which the incarnation began; 0 if the state was never restored
 */
public record ClusterIncarnation(String clusterId, long firstRevision, long firstIndex) {
    /**
     * The rate at which time is converted to the first revision of a restored cluster. No cluster sustains this write
     * rate over its life, so the result is ahead of every real revision. It stays below 2^53, where JavaScript starts
     * rounding, for 2,800 years.
     */
    public static final long REVISIONS_A_SECOND = 100_000;

    /** The incarnation of a state that was never restored. */
    public static final ClusterIncarnation FIRST = new ClusterIncarnation("", 0, 0);

    /** Whether a lease is from before the restore. */
    public boolean isOlder(LeaseState lease) {
        // The high bits of an epoch are the log index.
        return lease.epoch() >> 20 < firstIndex;
    }

    /**
     * Returns the incarnation after an entry is applied at a revision: a new one if the entry starts one, otherwise
     * this one.
     */
    public ClusterIncarnation after(LogBatch batch, long revision, long index) {
        Incarnation next = batch.getIncarnation();
        return !batch.hasIncarnation() || next.getClusterId().equals(clusterId)
                ? this
                : new ClusterIncarnation(
                        next.getClusterId(),
                        next.getRevision() > revision ? next.getRevision() : revision + next.getLeap(),
                        index);
    }
}
