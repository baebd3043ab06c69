package dev.store.raft.consensus.ratis.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Decides how much of the Raft log is deleted ("purged", in Ratis' terms) after a snapshot. Ratis measures the log only
 * by its number of entries, and 10,000 entries may be gigabytes. Ratis also does not know that a follower that has just
 * received a snapshot needs the log from there on. Without those entries, the follower would get one snapshot after
 * another.
 */
public final class LogRetention {
    private static final long NONE = -1;

    private final Path logDirectory;
    private final long entriesKept;
    private final long bytesKept;
    private final FollowerLogNeeds needs;
    private final LogMemory memory;
    private final PurgedSegments purged;
    /** The index that Ratis holds as its snapshot index. If it is given a lower one, it closes this member's log. */
    private long known = NONE;

    /**
     * @param entriesKept the number of entries retained before a snapshot
     * @param bytesKept the maximum size of those entries
     * @param backup whether purged segments stay on disk for the continuous backup, up to the same size
     */
    public LogRetention(
            Path logDirectory,
            long entriesKept,
            long bytesKept,
            FollowerLogNeeds needs,
            LogMemory memory,
            boolean backup) {
        this.logDirectory = logDirectory;
        this.entriesKept = entriesKept;
        this.bytesKept = bytesKept;
        this.needs = needs;
        this.memory = memory;
        this.purged = new PurgedSegments(logDirectory, backup ? bytesKept : 0);
    }

    /**
     * Records the snapshot from which Ratis continues: at startup, or after another member's snapshot was installed.
     */
    public void continueFrom(long snapshotIndex) {
        known = snapshotIndex;
    }

    /** Returns the last log index that can be purged after a snapshot; -1 for none. Called by the apply thread. */
    public long purgeIndex(long snapshotIndex, long snapshotBytes) throws IOException {
        long purgeIndex = Math.max(wanted(snapshotIndex, snapshotBytes), snapshotIndex - memory.maxEntriesKept());
        if (purged.bytesKept() > 0) {
            // A segment that ends with the snapshot may still be open now, and yet be closed when Ratis purges.
            purgeIndex = Math.min(purgeIndex, snapshotIndex - 1);
        }
        if (purgeIndex < known) {
            return NONE;
        }
        known = purgeIndex;
        purged.keep(purgeIndex);
        return purgeIndex;
    }

    private long wanted(long snapshotIndex, long snapshotBytes) throws IOException {
        List<ClosedSegment> files = closedUpTo(snapshotIndex);
        long wanted = Math.max(Math.max(snapshotIndex - entriesKept, beyond(files, bytesKept)), -1);
        long start = files.isEmpty()
                ? snapshotIndex + 1
                : files.get(files.size() - 1).first();
        // Ratis also needs the entry before the first one that it sends, for its term
        // (LogAppender.shouldInstallSnapshot).
        long needed = needs.firstFrom(start) - 2;
        if (needed >= wanted) {
            return wanted;
        }
        // A follower that lags by more bytes than the size of the state is better served by a new snapshot.
        return Math.min(wanted, Math.max(needed, beyond(files, Math.max(bytesKept, snapshotBytes))));
    }

    /** The last index of the newest segment that exceeds the byte budget; -1 if there is none. */
    private static long beyond(List<ClosedSegment> newestFirst, long bytes) {
        long sum = 0;
        for (ClosedSegment file : newestFirst) {
            sum += file.bytes();
            if (sum > bytes) {
                return file.last();
            }
        }
        return -1;
    }

    private List<ClosedSegment> closedUpTo(long snapshotIndex) throws IOException {
        return ClosedSegment.newestFirst(logDirectory, "").stream()
                .filter(segment -> segment.last() <= snapshotIndex)
                .toList();
    }
}
