package dev.store.raft.consensus.ratis.log;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Refuses a log that ends before an index that this member once had, for example because its files were deleted. Such a
 * member has lost its record of votes and acknowledged entries.
 */
public final class LogEndCheck {
    private LogEndCheck() {}

    /**
     * Checks that the log reaches the recorded commit index. This runs before Ratis starts, because a started member
     * may vote.
     *
     * @param lastInOpenFile the last index in the open segment; -1 for none
     * @param snapshotIndex the index of the latest snapshot; -1 for none
     */
    public static void requireCommitted(ReplicaOptions options, long lastInOpenFile, long snapshotIndex)
            throws IOException {
        long reached = Math.max(lastInOpenFile, snapshotIndex);
        for (Path file : Directories.list(DataDirectory.logDirectory(options))) {
            reached = Math.max(
                    reached, ClosedSegment.of(file).map(ClosedSegment::last).orElse(-1L));
        }
        require(
                options,
                "this member has recorded commit",
                CommitIndexMarkerFile.read(options.dataDirectory()),
                reached);
    }

    /** Throws if entries are missing between a state and the start of the log. */
    public static void requireStart(Path logDirectory, long stateIndex) throws IOException {
        long first = LogFiles.firstIndex(logDirectory);
        if (first > stateIndex + 1) {
            throw LogDamage.refusal(
                    "log " + logDirectory + ": starts at index " + first + ", but the state ends at " + stateIndex);
        }
    }

    /** Throws if a previously known index is beyond the end of the log and the snapshots. */
    public static void require(ReplicaOptions options, String what, long index, long reached) {
        if (index > reached) {
            throw LogDamage.refusal("data directory " + options.dataDirectory() + ": " + what + " index " + index
                    + ", but the log ends at " + reached + " (expected: at least " + index
                    + "). The log was lost or replaced");
        }
    }
}
