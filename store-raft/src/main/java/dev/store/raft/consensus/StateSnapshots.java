package dev.store.raft.consensus;

import dev.store.raft.consensus.ratis.log.FollowerLogNeeds;
import dev.store.raft.consensus.ratis.log.LogEndCheck;
import dev.store.raft.consensus.ratis.log.LogFiles;
import dev.store.raft.consensus.ratis.log.LogRetention;
import dev.store.raft.consensus.ratis.replication.RaftSettings;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.keyspace.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots of the applied state, loads the state from them, and decides how much of the log they make unnecessary. */
final class StateSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(StateSnapshots.class);

    private final SnapshotStore snapshots;
    private final LiveDirectories live;
    private final AppliedState state;
    private final FollowerLogNeeds logNeeds = new FollowerLogNeeds();
    private volatile @Nullable LogRetention retention;

    StateSnapshots(SnapshotStore snapshots, LiveDirectories live, AppliedState state) {
        this.snapshots = snapshots;
        this.live = live;
        this.state = state;
    }

    FollowerLogNeeds logNeeds() {
        return logNeeds;
    }

    /** Opens the stored state at startup, or the latest snapshot in its place. */
    void open(RaftProperties properties, Path logDirectory) throws IOException {
        retention = RaftSettings.retention(properties, logDirectory, logNeeds);
        use(live.open(snapshots.latest()));
        LogEndCheck.requireStart(logDirectory, state.position().getIndex());
    }

    /**
     * Whether there is no snapshot from which the log continues. This happens if the process died while Ratis replaced
     * the snapshot directory, or if the latest snapshot was lost. Ratis applies from the latest snapshot onward, so the
     * state itself must then become the snapshot.
     */
    boolean leavesGapBefore(Path logDirectory) throws IOException {
        SnapshotInfo newest = snapshots.getLatestSnapshot();
        return (newest == null || LogFiles.firstIndex(logDirectory) > newest.getIndex() + 1)
                && state.position().getIndex() >= 0;
    }

    /** Replaces the state with the snapshot that another member has sent. */
    void install() throws IOException {
        snapshots.adoptInstalled();
        SnapshotStore.Snapshot snapshot = snapshots.latest();
        if (snapshot == null) {
            throw new IOException("no complete snapshot exists after the installation");
        }
        use(live.openFrom(snapshot));
        retainLog();
    }

    private void use(LiveDirectories.Live next) throws IOException {
        LogPosition position = next.keyspace().applied();
        SnapshotStore.Snapshot snapshot = snapshots.latest();
        // If the snapshot and the state are at the same index, the snapshot's term wins: a restored cluster restarts at
        // term 1.
        if (snapshot != null && snapshot.position().getIndex() == position.index()) {
            snapshots.recordRevision(next.keyspace().revision());
            state.replace(next, snapshot.position());
        } else {
            state.replace(next, TermIndex.valueOf(position.term(), position.index()));
        }
    }

    /** Takes a snapshot, and returns the index up to which the log may be purged. */
    long take() throws IOException {
        TermIndex position = state.position();
        SnapshotStore.Snapshot newest = snapshots.latest();
        if (newest != null && newest.position().getIndex() >= position.getIndex()) {
            return cut(newest);
        }
        if (position.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        long start = System.nanoTime();
        Path directory = snapshots.newCheckpointDirectory(position);
        state.keyspace().checkpoint(directory);
        if (!snapshots.publish(directory, position, state.keyspace().revision())) {
            LOG.info(
                    "snapshot at index {} discarded: a snapshot from another member is being installed",
                    position.getIndex());
            return RaftLog.INVALID_LOG_INDEX;
        }
        LOG.info("snapshot at index {} taken in {} ms", position.getIndex(), (System.nanoTime() - start) / 1_000_000);
        return cut(snapshots.latest());
    }

    void retainLog() {
        SnapshotStore.Snapshot newest = snapshots.latest();
        LogRetention rules = retention;
        if (newest != null && rules != null) {
            rules.continueFrom(newest.position().getIndex());
        }
    }

    private long cut(SnapshotStore.@Nullable Snapshot snapshot) throws IOException {
        LogRetention rules = retention;
        return snapshot == null || rules == null
                ? RaftLog.INVALID_LOG_INDEX
                : rules.purgeIndex(Math.min(snapshot.position().getIndex(), state.delivered()), snapshot.bytes());
    }
}
