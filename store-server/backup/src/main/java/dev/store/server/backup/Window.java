package dev.store.server.backup;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A recovery window: a snapshot, the gap-free changes after it, and the later snapshots that they reach. Every moment in it can be
 * restored.
 *
 * @param snapshots at least one, oldest first
 * @param changes in log order; their ranges may overlap
 * @param marks the trusted ones; without any, only revisions can be restored
 */
record Window(
        List<SnapshotName> snapshots, List<ChangesName> changes, List<Mark> marks, long lastIndex, long lastRevision) {

    SnapshotName oldest() {
        return snapshots.get(0);
    }

    SnapshotName newest() {
        return snapshots.get(snapshots.size() - 1);
    }

    long firstTimeMs() {
        return marks.isEmpty() ? 0 : marks.get(0).timeMs();
    }

    long lastTimeMs() {
        return marks.isEmpty() ? 0 : marks.get(marks.size() - 1).timeMs();
    }

    /** The objects with entries that follow a snapshot. */
    Stream<ChangesName> changesAfter(SnapshotName snapshot) {
        return changes.stream().filter(object -> !object.isEmpty() && object.last() > snapshot.index());
    }

    String describe() {
        return (marks.isEmpty()
                        ? ""
                        : Instant.ofEpochMilli(firstTimeMs()) + " to " + Instant.ofEpochMilli(lastTimeMs()) + ", ")
                + "revisions " + oldest().revision() + " to " + lastRevision;
    }
}
