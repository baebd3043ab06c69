package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.log.FollowerLogNeeds;
import dev.store.raft.consensus.ratis.transport.PeerRoutes;
import dev.store.raft.consensus.snapshot.ChunkBuffers;
import dev.store.raft.consensus.snapshot.SnapshotChunks;
import dev.store.raft.consensus.snapshot.SnapshotPins;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.storage.DamageException;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log appender (the leader's replication loop for one follower) that sends snapshots in chunks
 * ({@link SnapshotChunks}). It keeps each snapshot from being deleted until its transfer is over. It also logs the
 * result, because Ratis' own log messages about it are suppressed.
 */
class SnapshotAppender extends WakeOnDemandAppender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotAppender.class);

    /** A failing transfer is retried several times a second, but logged only at this interval. */
    private static final long WARN_INTERVAL_NANOS = 10_000_000_000L;

    /** A follower that has not responded for this long counts as down, and the log is not retained for it. */
    private static final long GONE_MILLIS = 3_000;

    /** A transfer that fails sooner was refused; one that fails later may have timed out. */
    private static final long STALLED_MILLIS = 5_000;

    private static final long RETRY_NANOS = 500_000_000L;

    private final PersistentState persistent;
    private final ChunkBuffers buffers = SnapshotChunks.buffers();
    /** The log index of the snapshot that is being sent; -1 for none. */
    private volatile long sending = -1;

    /** This field and the following ones are used only by the appender's own thread. */
    private @Nullable Transfer transfer;

    private long warnedAt = System.nanoTime() - WARN_INTERVAL_NANOS;

    /** One attempt to send a snapshot. */
    private record Transfer(SnapshotPins.Pin pin, SnapshotChunks chunks, long index, long beganNanos) {}

    SnapshotAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
        this.persistent = (PersistentState) server.getStateMachine();
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        endTransfer();
        SnapshotStore store = persistent.snapshots();
        sending = snapshot.getIndex();
        SnapshotPins.Pin pin = store.pins().pin(snapshot.getTermIndex());
        // A notification request has all the fields that a chunk request needs, except the data.
        SnapshotChunks chunks = new SnapshotChunks(
                requestId,
                snapshot,
                store.getSnapshotDir().toPath(),
                buffers,
                () -> newInstallSnapshotNotificationRequest(snapshot.getTermIndex()),
                file -> verify(snapshot, file));
        transfer = new Transfer(pin, chunks, snapshot.getIndex(), System.nanoTime());
        return () -> chunks;
    }

    /**
     * Also sends a snapshot to a follower that has only entry 0, if the log starts at 1. Ratis 3.3.1 takes the initial value 0
     * of {@code FollowerInfo.getSnapshotIndex} for a snapshot at that index, and then sends entries that the follower refuses.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return super.shouldInstallSnapshot(hasSnapshot)
                || (getFollower().getNextIndex() == 1 && getPrevious(1) == null);
    }

    private void verify(SnapshotInfo snapshot, FileInfo file) {
        try {
            persistent.snapshots().checks().beforeSending(snapshot, file);
        } catch (DamageException e) {
            // Ratis retries at once, until this member has given up its leadership.
            LockSupport.parkNanos(RETRY_NANOS);
            throw e;
        }
    }

    /** Ratis calls this once after each iteration of its loop, so any transfer of that iteration is over. */
    @Override
    public long getWaitTimeMs() {
        endTransfer();
        return super.getWaitTimeMs();
    }

    @Override
    public void run() throws IOException {
        // This leader's vote for itself must be durable before any member follows it.
        Directories.syncOne(
                getServer().getRaftStorage().getStorageDir().getCurrentDir().toPath());
        try (FollowerLogNeeds.Entry needs = persistent.logNeeds().add(this::firstNeeded)) {
            runWhileStaged();
        } finally {
            endTransfer();
        }
    }

    /**
     * Runs the appender, and again after a failure while the follower is still being added. Ratis 3.3.1 restarts a failed
     * appender only for a member of the configuration ({@code LeaderStateImpl.restart}). It drops any other, finds no follower
     * that lags, and completes the membership change with a member that has not caught up.
     */
    private void runWhileStaged() throws IOException {
        while (true) {
            try {
                super.run();
                return;
            } catch (IOException | RuntimeException e) {
                if (e instanceof RaftLogIOException) {
                    persistent.logUnreadable();
                }
                RaftPeer member = getServer()
                        .getRaftConf()
                        .getPeer(getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
                if (member != null || !isRunning()) {
                    throw e;
                }
                endTransfer();
                LOG.warn("replication to the new member {} failed, and is retried: {}", getFollowerId(), e.toString());
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    boolean isSendingSnapshot() {
        return sending >= 0;
    }

    /** The first index that the follower needs: after the snapshot in transfer, or after its match index. */
    private long firstNeeded() {
        long snapshot = sending;
        if (snapshot >= 0) {
            return snapshot + 1;
        }
        boolean gone = getFollower().getLastRpcResponseTime().elapsedTimeMs() > GONE_MILLIS;
        return gone ? FollowerLogNeeds.NOTHING : getFollower().getMatchIndex() + 1;
    }

    private void endTransfer() {
        Transfer ended = transfer;
        transfer = null;
        if (ended == null) {
            return;
        }
        // Cleared only now, after Ratis has recorded what the follower received.
        sending = -1;
        ended.pin().close();
        ended.chunks().close();
        long now = System.nanoTime();
        long millis = (now - ended.beganNanos()) / 1_000_000;
        // Ratis records the snapshot index once every chunk has a reply.
        if (getFollower().getSnapshotIndex() >= ended.index()) {
            LOG.info(
                    "snapshot at index {} sent to member {}: {} bytes in {} ms",
                    ended.index(),
                    getFollowerId(),
                    ended.chunks().sentBytes(),
                    millis);
            return;
        }
        if (millis >= STALLED_MILLIS) {
            // The next attempt would use the same connection, which may be dead.
            new PeerRoutes(getServerRpc()).reconnect(getFollowerId());
        }
        if (now - warnedAt >= WARN_INTERVAL_NANOS) {
            warnedAt = now;
            LOG.warn(
                    "snapshot at index {} did not reach member {}: interrupted after {} ms and {} of {}"
                            + " bytes; retrying",
                    ended.index(),
                    getFollowerId(),
                    millis,
                    ended.chunks().sentBytes(),
                    ended.chunks().totalBytes());
        }
    }
}
