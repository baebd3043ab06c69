package dev.store.server.service.maintenance.compaction;

import dev.store.raft.keyspace.History;
import java.time.Duration;

/**
 * Chooses the revision to compact to, by age or by number of revisions, whichever compacts more.
 *
 * <p>Age is measured by the timestamps that leaders put on revisions. They are replicated, so a restart or a leader
 * change does not reset it.
 *
 * @param keepTime the age after which old versions are compacted; zero disables this limit
 * @param keepRevisions the number of revisions to keep; 0 disables this limit
 */
record RetentionPlan(Duration keepTime, long keepRevisions) {
    /**
     * Returns the revision to compact to, or 0 if there is nothing new to compact.
     *
     * @param nowMs milliseconds since the epoch
     * @param seenOld a revision that was observed as current at least {@code keepTime} ago, regardless of timestamps;
     *     or 0
     */
    long target(History history, long nowMs, long seenOld) {
        // Read before the marks, so that they include every jump up to it.
        long current = history.currentRevision();
        long byCount = keepRevisions == 0 ? 0 : history.importMarks().revisionBefore(current, keepRevisions);
        // This revision was current at the start of the retention period, so the versions that it replaced are old
        // enough.
        long byAge = keepTime.isZero() ? 0 : Math.max(seenOld, history.revisionAt(nowMs - keepTime.toMillis()));
        long target = Math.max(byCount, byAge);
        return target > history.compactRevision() ? target : 0;
    }
}
