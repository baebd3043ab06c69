package dev.store.raft.keyspace;

import java.util.List;

/**
 * Receives every applied change, in log order, on the apply thread. An implementation must hand off its work and return
 * at once.
 *
 * <p>This is the only path by which changes flow from the state machine to watchers and views.
 */
public interface AppliedListener {
    /**
     * Called after log entries were applied and are visible to readers.
     *
     * @param revisions the new revisions in ascending order, with gaps only where an import skipped revisions; empty if nothing changed
     * @param currentRevision the current revision
     * @param compactRevision the current compaction revision
     */
    void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision);

    /**
     * Called after a snapshot from another member replaced the state, or after a restored cluster jumped to a revision
     * far above that of its backup. The revisions up to the current one were not passed to {@link #onApplied}. They
     * must be read from the history, unless they are compacted.
     */
    void onSnapshotInstalled(long currentRevision, long compactRevision);
}
