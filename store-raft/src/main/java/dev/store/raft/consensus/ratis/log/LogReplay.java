package dev.store.raft.consensus.ratis.log;

import dev.store.raft.keyspace.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Recovers the state after a crash from this member's own log, before Ratis opens that log.
 *
 * <p>RocksDB has no write-ahead log here (ADR 0016), so a crash returns the state to its last flush. Ratis applies the later entries
 * only once a leader has announced a commit index. Until then the member would serve the old state, with its old users and access
 * control mode. Without a quorum that would last indefinitely.
 *
 * <p>The entry that the {@link AppliedMarkerFile} names was applied, so it is committed. If the log has an entry with that term and
 * index, all entries before it are the committed ones too (Raft §5.3, Log Matching). The index alone would not prove this, because the
 * file may still hold entries that a leader has replaced in memory. Afterwards the state is ahead of Ratis' commit index, as it is after
 * a clean shutdown.
 *
 * <p>That marker may be lost or old after a power failure. The {@link CommitIndexMarkerFile} has only an index, so it counts if the log
 * has an entry of the member's current term at or after that index. Only a leader of a later term could have replaced that entry or an
 * earlier one, and the member stores a leader's term before it accepts its entries.
 */
public final class LogReplay {
    private LogReplay() {}

    /**
     * Delivers, in order, the entries that are known to be committed and that the state lacks.
     *
     * @param stateIndex the index of the last entry in the state
     * @return the number of delivered entries
     */
    public static long run(Path dataDirectory, Path logDirectory, long stateIndex, Consumer<LogEntryProto> apply)
            throws IOException {
        long target = committed(dataDirectory, logDirectory, stateIndex);
        if (target > stateIndex) {
            LogFiles.read(logDirectory, stateIndex + 1, entry -> {
                if (entry.getIndex() <= target) {
                    apply.accept(entry);
                }
            });
        }
        return target - stateIndex;
    }

    private static long committed(Path dataDirectory, Path logDirectory, long stateIndex) throws IOException {
        LogPosition applied = AppliedMarkerFile.read(logDirectory);
        long committed = CommitIndexMarkerFile.read(dataDirectory);
        if (Math.max(applied.index(), committed) <= stateIndex) {
            return stateIndex;
        }
        long term = RaftMetadata.term(logDirectory);
        AtomicLong proven = new AtomicLong(stateIndex);
        LogFiles.read(logDirectory, stateIndex + 1, entry -> {
            if (entry.getIndex() == applied.index() && entry.getTerm() == applied.term()) {
                proven.accumulateAndGet(applied.index(), Math::max);
            }
            if (entry.getIndex() >= committed && entry.getTerm() == term) {
                proven.accumulateAndGet(committed, Math::max);
            }
        });
        return proven.get();
    }
}
