package dev.store.server.keys.maintenance.compaction;

import dev.store.raft.keyspace.History;
import java.time.Duration;
import java.util.function.ToLongFunction;

/**
 * Chooses the revision to compact to, by age or by number of revisions, whichever compacts more.
 *
 * @param keepTime the age after which old versions are compacted; zero disables this limit
 * @param keepRevisions the number of revisions to keep; 0 disables this limit
 */
record RetentionPlan(Duration keepTime, long keepRevisions) {
    /**
     * Returns the revision to compact to, or 0 if there is nothing new to compact.
     *
     * @param olderThan the newest revision that was current at least a given time ago, or 0
     */
    long target(History history, ToLongFunction<Duration> olderThan) {
        // Read before the marks, so that they include every jump up to it.
        long current = history.currentRevision();
        long byCount = keepRevisions == 0 ? 0 : history.importMarks().revisionBefore(current, keepRevisions);
        // This revision was current at the start of the retention period, so the versions that it replaced are old
        // enough.
        long byAge = keepTime.isZero() ? 0 : olderThan.applyAsLong(keepTime);
        long target = Math.max(byCount, byAge);
        return target > history.compactRevision() ? target : 0;
    }
}
