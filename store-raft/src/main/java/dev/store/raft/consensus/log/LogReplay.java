package dev.store.raft.consensus.log;

import dev.store.raft.keyspace.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;

/**
 * Recovers the state after a crash from this member's own log, before Ratis opens that log.
 *
 * <p>RocksDB has no write-ahead log here (ADR 0016), so a crash returns the state to its last flush. Ratis applies the later entries
 * only once a leader has announced a commit index. Until then the member would serve the old state, with its old users and access
 * control mode. Without a quorum that would last indefinitely, and a rescue snapshot would lack all writes since the flush.
 *
 * <p>The entry that the {@link AppliedMarkerFile} names was applied, so it is committed. If the log has an entry with that term and
 * index, all entries before it are the committed ones too (Raft §5.3, Log Matching). The index alone would not prove this, because the
 * file may still hold entries that a leader has replaced in memory. Afterwards the state is ahead of Ratis' commit index, as it is after
 * a clean shutdown.
 */
public final class LogReplay {
    private final RaftStorage storage;
    private final SizeInBytes maxEntrySize;

    // The progress of the current pass over the log.
    private boolean found;
    private long next;

    public LogReplay(RaftStorage storage, SizeInBytes maxEntrySize) {
        this.storage = storage;
        this.maxEntrySize = maxEntrySize;
    }

    /**
     * Delivers, in order, the entries that this member had applied and that its state lacks.
     *
     * @param stateIndex the index of the last entry in the state
     * @return the number of delivered entries
     */
    public long run(long stateIndex, Consumer<LogEntryProto> apply) throws IOException {
        LogPosition target =
                AppliedMarkerFile.read(storage.getStorageDir().getCurrentDir().toPath());
        if (target.index() <= stateIndex) {
            return 0;
        }
        List<LogSegmentPath> segments = LogSegmentPath.getLogSegmentPaths(storage);
        read(
                segments,
                target.index(),
                entry -> found |= entry.getIndex() == target.index() && entry.getTerm() == target.term());
        if (!found) {
            return 0;
        }
        next = stateIndex + 1;
        read(segments, next, entry -> {
            if (entry.getIndex() == next && next <= target.index()) {
                apply.accept(entry);
                next++;
            }
        });
        return next - stateIndex - 1;
    }

    /** Reads the segments that can hold an index or later ones. */
    private void read(List<LogSegmentPath> segments, long fromIndex, Consumer<LogEntryProto> to) throws IOException {
        for (LogSegmentPath segment : segments) {
            if (ClosedSegment.of(segment.getPath())
                    .filter(closed -> closed.last() < fromIndex)
                    .isEmpty()) {
                LogSegment.readSegmentFile(
                        segment.getPath().toFile(),
                        segment.getStartEnd(),
                        maxEntrySize,
                        CorruptionPolicy.EXCEPTION,
                        null,
                        to);
            }
        }
    }
}
