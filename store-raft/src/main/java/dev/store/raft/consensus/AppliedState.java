package dev.store.raft.consensus;

import dev.store.raft.consensus.proposal.PendingBatch;
import dev.store.raft.consensus.ratis.log.AppliedMarkerFile;
import dev.store.raft.consensus.ratis.log.LogReplay;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keyspace that the apply thread writes to, and its position in the log. Only that thread changes either. */
final class AppliedState {
    private static final Logger LOG = LoggerFactory.getLogger(AppliedState.class);

    private final KeyspaceHolder holder;
    private final AppliedIndex appliedIndex;
    private final AtomicLong bytesApplied = new AtomicLong();

    private volatile LiveDirectories.@Nullable Live current;
    private volatile TermIndex applied = TermIndex.INITIAL_VALUE;
    /** The last index that Ratis has delivered. After a start, the state is ahead of it until a leader is known. */
    private volatile long delivered = RaftLog.INVALID_LOG_INDEX;
    /** Null during the replay at startup, so that a crash in it leaves the recorded position unchanged. */
    private volatile @Nullable AppliedMarkerFile appliedMarker;

    AppliedState(KeyspaceHolder holder, AppliedIndex appliedIndex) {
        this.holder = holder;
        this.appliedIndex = appliedIndex;
    }

    /** Continues with another keyspace, which is at the given position. */
    void replace(LiveDirectories.Live next, TermIndex position) {
        LiveDirectories.Live previous = current;
        current = next;
        applied = position;
        holder.replace(next.keyspace(), previous == null ? () -> {} : previous::discard);
        appliedIndex.advance(position.getIndex(), next.keyspace().revision());
    }

    /** Applies the entries that the state has lost in a crash. */
    void replay(Path dataDirectory, Path logDirectory, Consumer<LogEntryProto> apply) throws IOException {
        long start = System.nanoTime();
        long entries = LogReplay.run(dataDirectory, logDirectory, applied.getIndex(), apply);
        // Ratis delivers the same entries again, and they are counted then.
        bytesApplied.set(0);
        delivered = RaftLog.INVALID_LOG_INDEX;
        appliedMarker = new AppliedMarkerFile(logDirectory);
        if (entries > 0) {
            LOG.info(
                    "state recovered from the log: entries={} index={} after={}ms",
                    entries,
                    applied.getIndex(),
                    (System.nanoTime() - start) / 1_000_000);
        }
    }

    /** @param pending the entry's batch if this member proposed it, which saves parsing the entry */
    void apply(LogEntryProto entry, @Nullable PendingBatch pending) throws IOException {
        byte[] data = null;
        LogBatch batch;
        if (pending != null) {
            batch = pending.batch();
            pending.applying();
        } else {
            data = entry.getStateMachineLogEntry().getLogData().toByteArray();
            batch = LogBatch.parseFrom(data);
        }
        List<CommandResult> results = keyspace().apply(new LogPosition(entry.getTerm(), entry.getIndex()), batch);
        advanceApplied(entry.getTerm(), entry.getIndex());
        bytesApplied.addAndGet(data == null ? batch.getSerializedSize() : data.length);
        if (pending != null) {
            pending.applied(results);
        }
    }

    /** Moves past an entry that holds no commands, such as a change of membership. */
    void skip(long term, long index) {
        keyspace().advance(new LogPosition(term, index));
        advanceApplied(term, index);
    }

    /**
     * Advances the applied index. After a restart, Ratis replays entries that the state already holds, so the index is
     * never lowered.
     */
    private void advanceApplied(long term, long index) {
        delivered = index;
        if (index > applied.getIndex()) {
            AppliedMarkerFile marker = appliedMarker;
            if (marker != null) {
                marker.record(term, index);
            }
            applied = TermIndex.valueOf(term, index);
            appliedIndex.advance(index, keyspace().revision());
        }
    }

    Keyspace keyspace() {
        LiveDirectories.Live now = current;
        if (now == null) {
            throw new IllegalStateException("keyspace: not open");
        }
        return now.keyspace();
    }

    TermIndex position() {
        return applied;
    }

    long delivered() {
        return delivered;
    }

    long bytesApplied() {
        return bytesApplied.get();
    }

    void close() {
        AppliedMarkerFile marker = appliedMarker;
        if (marker != null) {
            marker.close();
        }
    }
}
