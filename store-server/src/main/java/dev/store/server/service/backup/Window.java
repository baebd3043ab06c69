package dev.store.server.service.backup;

import java.time.Instant;
import java.util.List;

/**
 * A recovery window: a snapshot, the gap-free changes after it, and the later snapshots that they reach. Every moment in it can be
 * restored.
 *
 * @param snapshots at least one, oldest first
 * @param changes in log order; their ranges may overlap
 */
record Window(List<SnapshotName> snapshots, List<ChangesName> changes) {

    SnapshotName oldest() {
        return snapshots.get(0);
    }

    SnapshotName newest() {
        return snapshots.get(snapshots.size() - 1);
    }

    long lastIndex() {
        return changes.stream().mapToLong(ChangesName::last).reduce(oldest().index(), Math::max);
    }

    long lastRevision() {
        return changes.stream().mapToLong(ChangesName::revision).reduce(newest().revision(), Math::max);
    }

    long lastTimeMs() {
        return changes.stream().mapToLong(ChangesName::timeMs).reduce(newest().timeMs(), Math::max);
    }

    String describe() {
        return Instant.ofEpochMilli(oldest().timeMs()) + " to " + Instant.ofEpochMilli(lastTimeMs()) + ", revisions "
                + oldest().revision() + " to " + lastRevision();
    }
}
