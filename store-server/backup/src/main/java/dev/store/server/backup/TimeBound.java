package dev.store.server.backup;

import dev.store.raft.v1.LogBatch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides where in the log a time is. The trusted marks around the time give a range, and the entries' own times decide within it. An
 * entry whose time lies outside those marks is from a wrong clock, and may be on either side.
 */
final class TimeBound {

    private final long timeMs;
    private final Mark before;
    private final Mark after;

    /** The revision before the included entries whose time is unknown; -1 if there are none. */
    private long certainRevision = -1;

    TimeBound(Timeline timeline, Window window, long timeMs) {
        List<Mark> marks = window.marks();
        this.timeMs = timeMs;
        this.before = marks.stream()
                .filter(mark -> mark.timeMs() <= timeMs)
                .reduce((older, newer) -> newer)
                .orElseThrow();
        this.after = marks.stream()
                .filter(mark -> mark.upload() && mark.timeMs() >= timeMs && !mark.isBefore(before))
                .findFirst()
                .orElse(marks.get(marks.size() - 1));
        Optional<Mark> second = timeline.secondOccurrence(timeMs).filter(mark -> mark.revision() != before.revision());
        if (second.isPresent()) {
            throw ambiguous("near revision " + before.revision() + ", or near revision "
                    + second.get().revision());
        }
    }

    /** Every entry up to this index is included. */
    long firstIndex() {
        return before.index();
    }

    /** No entry after this index is included. */
    long lastIndex() {
        return after.index();
    }

    /** Whether to apply the next entry to the state with this revision. */
    boolean includes(long index, LogBatch batch, long revision) {
        if (index <= before.index() || index > after.index()) {
            return index <= before.index();
        }
        long entryMs = Replay.clockMs(batch);
        if (entryMs < before.timeMs() - Timeline.SKEW_MS || entryMs > after.timeMs() + Timeline.SKEW_MS) {
            certainRevision = certainRevision < 0 ? revision : certainRevision;
            return timeMs > before.timeMs();
        }
        certainRevision = entryMs <= timeMs ? -1 : certainRevision;
        return entryMs <= timeMs;
    }

    /** Fails unless the time certainly means the revision at which the replay has stopped. */
    void requireCertain(long revision) {
        if (certainRevision >= 0 && certainRevision != revision) {
            throw ambiguous("any of the revisions " + certainRevision + " to " + revision);
        }
    }

    private BackupException ambiguous(String candidates) {
        return new BackupException(
                BackupException.Kind.BACKUP_AMBIGUOUS,
                "a leader's clock was wrong, so " + Instant.ofEpochMilli(timeMs) + " may be " + candidates
                        + "; give --at a revision");
    }
}
