package dev.store.raft.consensus;

import dev.store.raft.consensus.log.AppliedMarkerFile;
import dev.store.raft.consensus.log.FollowerLogNeeds;
import dev.store.raft.consensus.log.LogEndCheck;
import dev.store.raft.consensus.log.LogFiles;
import dev.store.raft.consensus.log.LogReplay;
import dev.store.raft.consensus.log.LogRetention;
import dev.store.raft.consensus.log.LogSyncs;
import dev.store.raft.consensus.log.UnappliedEntries;
import dev.store.raft.consensus.proposal.PendingBatch;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.replication.PersistentState;
import dev.store.raft.consensus.replication.RaftSettings;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine, which applies committed entries to the keyspace and takes and installs snapshots.
 *
 * <p>Entries arrive in order on one thread. That thread only applies them; responses are sent from another executor. An
 * application error is an ordinary result. An exception here means that this member can no longer follow the log, so it
 * shuts the member down.
 */
final class StoreStateMachine extends BaseStateMachine implements PersistentState {
    private static final Logger LOG = LoggerFactory.getLogger(StoreStateMachine.class);
    private static final String LOG_LOST =
            "the Raft log can no longer be written; check the disk, then start this member again";

    private final SnapshotStore snapshots;
    private final LiveDirectories live;
    private final KeyspaceHolder holder;
    private final AppliedIndex appliedIndex;
    private final Events events;
    /** The keyspace that the apply thread writes to. Only that thread replaces it. */
    private volatile LiveDirectories.@Nullable Live current;

    private final FollowerLogNeeds logNeeds = new FollowerLogNeeds();
    private volatile @Nullable LogRetention retention;
    private volatile @Nullable LogSyncs logSyncs;
    private volatile @Nullable UnappliedEntries unapplied;
    /** Null during the replay at startup, so that a crash in it leaves the recorded position unchanged. */
    private volatile @Nullable AppliedMarkerFile appliedMarker;

    /** The last index that Ratis has delivered. After a start, the state is ahead of it until a leader is known. */
    private volatile long delivered = RaftLog.INVALID_LOG_INDEX;

    private volatile boolean dismissed;
    private volatile TermIndex applied = TermIndex.INITIAL_VALUE;
    private final AtomicLong bytesApplied = new AtomicLong();

    /**
     * Receives the state machine's events. Ratis threads call these methods, some while holding locks, so they must not
     * block.
     */
    interface Events {
        /** This member was elected and has applied all entries of earlier terms. */
        void leaderReady();

        /** This member is no longer the leader. */
        void notLeader();

        /**
         * The state was loaded without notifying listeners of its changes: at startup, or from another member's
         * snapshot.
         */
        void stateReplaced(long revision, long compactRevision);

        /** An entry could not be read from the log. */
        void logUnreadable();

        /** This member must shut down. */
        void fatal(String reason, @Nullable Throwable cause);

        /**
         * Returns the batch that this member is submitting with the request, or null if the request came from
         * elsewhere.
         */
        @Nullable
        PendingBatch pending(RaftClientRequest request);
    }

    StoreStateMachine(
            SnapshotStore snapshots,
            LiveDirectories live,
            KeyspaceHolder holder,
            AppliedIndex appliedIndex,
            Events events) {
        this.snapshots = snapshots;
        this.live = live;
        this.holder = holder;
        this.appliedIndex = appliedIndex;
        this.events = events;
    }

    // ---- lifecycle

    @Override
    public void initialize(RaftServer raftServer, RaftGroupId raftGroupId, RaftStorage storage) throws IOException {
        super.initialize(raftServer, raftGroupId, storage);
        Path logDirectory = storage.getStorageDir().getCurrentDir().toPath();
        retention = RaftSettings.retention(raftServer.getProperties(), logDirectory, logNeeds);
        logSyncs = new LogSyncs(
                logDirectory, () -> raftServer.getDivision(raftGroupId).getRaftLog());
        unapplied = new UnappliedEntries(() -> raftServer.getDivision(raftGroupId));
        getLifeCycle().transition(LifeCycle.State.STARTING);
        use(live.open(snapshots.latest()));
        LogEndCheck.requireStart(logDirectory, applied.getIndex());
        ensureSnapshot(logDirectory);
        retainFromSnapshot();
        // The changes in the stored state were delivered before the restart, to listeners that no longer exist.
        events.stateReplaced(holder.currentRevision(), holder.compactRevision());
        replay(logDirectory);
        appliedMarker = new AppliedMarkerFile(logDirectory);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    /** Applies the entries that the state has lost in a crash. */
    private void replay(Path logDirectory) throws IOException {
        long start = System.nanoTime();
        long entries = LogReplay.run(snapshots.dataDirectory(), logDirectory, applied.getIndex(), entry -> {
            if (entry.hasStateMachineLogEntry()) {
                apply(entry, null);
            } else {
                notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
            }
        });
        // Ratis delivers the same entries again, and they are counted then.
        bytesApplied.set(0);
        delivered = RaftLog.INVALID_LOG_INDEX;
        if (entries > 0) {
            LOG.info(
                    "state recovered from the log: entries={} index={} after={}ms",
                    entries,
                    applied.getIndex(),
                    (System.nanoTime() - start) / 1_000_000);
        }
    }

    /**
     * Takes a snapshot if there is none from which the log continues. This happens if the process died while Ratis
     * replaced the snapshot directory, or if the latest snapshot was lost. Ratis applies from the latest snapshot
     * onward, so the state itself must become the snapshot.
     */
    private void ensureSnapshot(Path logDirectory) throws IOException {
        SnapshotInfo newest = getLatestSnapshot();
        if ((newest == null || LogFiles.firstIndex(logDirectory) > newest.getIndex() + 1) && applied.getIndex() >= 0) {
            takeSnapshot();
        }
    }

    private void use(LiveDirectories.Live next) throws IOException {
        LiveDirectories.Live previous = current;
        current = next;
        Keyspace keyspace = next.keyspace();
        LogPosition position = keyspace.applied();
        SnapshotStore.Snapshot snapshot = snapshots.latest();
        // If the snapshot and the state are at the same index, the snapshot's term wins: a restored cluster restarts at
        // term 1.
        boolean same = snapshot != null && snapshot.position().getIndex() == position.index();
        applied = snapshot != null && same ? snapshot.position() : TermIndex.valueOf(position.term(), position.index());
        if (same) {
            snapshots.recordRevision(keyspace.revision());
        }
        holder.replace(keyspace, previous == null ? () -> {} : previous::discard);
        appliedIndex.advance(position.index(), keyspace.revision());
    }

    @Override
    public void pause() {
        snapshots.checks().beforeInstalling();
        // This runs under Ratis' server lock, while the apply thread may still be applying or taking a snapshot. So the
        // state stays open until reinitialize() replaces it on the apply thread. The snapshot directory is handed over
        // only after the transition succeeds: if pausing is refused, nothing would take the directory back.
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        snapshots.handOver();
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        guarded("cannot install a snapshot from another member", () -> {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            install();
            getLifeCycle().transition(LifeCycle.State.RUNNING);
            return true;
        });
    }

    private void install() throws IOException {
        snapshots.adoptInstalled();
        SnapshotStore.Snapshot snapshot = snapshots.latest();
        if (snapshot == null) {
            throw new IOException("no complete snapshot exists after the installation");
        }
        use(live.openFrom(snapshot));
        retainFromSnapshot();
        LOG.info("snapshot at index {} installed, revision {}", applied.getIndex(), holder.currentRevision());
        events.stateReplaced(holder.currentRevision(), holder.compactRevision());
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose(holder::close);
        AppliedMarkerFile marker = appliedMarker;
        if (marker != null) {
            marker.close();
        }
    }

    /** Called by the log writer thread before it syncs what it wrote. */
    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        force(syncs -> syncs.beforeSync(logIndex));
        UnappliedEntries waiting = unapplied;
        if (waiting != null) {
            guarded(LOG_LOST, () -> {
                waiting.written(logIndex, applied.getIndex());
                return true;
            });
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void forceVote() {
        force(LogSyncs::vote);
    }

    void probeDisk() {
        force(LogSyncs::probe);
    }

    @Override
    public void logUnreadable() {
        events.logUnreadable();
    }

    private void force(Forcing what) {
        LogSyncs syncs = logSyncs;
        if (syncs != null) {
            guarded(LOG_LOST, () -> {
                what.force(syncs);
                return true;
            });
        }
    }

    private interface Forcing {
        void force(LogSyncs syncs) throws IOException;
    }

    // ---- apply

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        PendingBatch pending = events.pending(request);
        TransactionContext context = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(pending)
                .build();
        if (pending == null) {
            // The Raft port also accepts requests from Ratis' own clients, which would bypass all of our checks.
            context.setException(new IOException("only the member itself may submit requests"));
        }
        return context;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        // Must not throw: the leader would step down.
        if (transaction.getStateMachineContext() instanceof PendingBatch pending) {
            pending.appending();
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        apply(
                transaction.getLogEntry(),
                transaction.getStateMachineContext() instanceof PendingBatch batch ? batch : null);
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** @param pending the entry's batch if this member proposed it, which saves parsing the entry */
    private void apply(LogEntryProto entry, @Nullable PendingBatch pending) {
        guarded("cannot apply a log entry", () -> {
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
            return true;
        });
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        guarded("cannot store the applied index", () -> {
            keyspace().advance(new LogPosition(term, index));
            advanceApplied(term, index);
            return true;
        });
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

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return applied;
    }

    /** The bytes of entries applied since startup, for the schedules of snapshots and flushes. */
    long bytesApplied() {
        return bytesApplied.get();
    }

    // ---- snapshots

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return snapshots.getLatestSnapshot();
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public FollowerLogNeeds logNeeds() {
        return logNeeds;
    }

    /**
     * Takes a snapshot, and returns the index up to which Ratis may purge the log. Ratis gets the snapshot's own index
     * from the storage.
     */
    @Override
    public long takeSnapshot() throws IOException {
        return guarded("cannot take a snapshot", () -> {
            TermIndex position = applied;
            SnapshotStore.Snapshot newest = snapshots.latest();
            if (newest != null && newest.position().getIndex() >= position.getIndex()) {
                return cut(newest);
            }
            if (position.getIndex() < 0) {
                return RaftLog.INVALID_LOG_INDEX;
            }
            long start = System.nanoTime();
            Path directory = snapshots.newCheckpointDirectory(position);
            keyspace().checkpoint(directory);
            if (!snapshots.publish(directory, position, keyspace().revision())) {
                LOG.info(
                        "snapshot at index {} discarded: a snapshot from another member is being installed",
                        position.getIndex());
                return RaftLog.INVALID_LOG_INDEX;
            }
            LOG.info(
                    "snapshot at index {} taken in {} ms",
                    position.getIndex(),
                    (System.nanoTime() - start) / 1_000_000);
            return cut(snapshots.latest());
        });
    }

    private void retainFromSnapshot() {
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
                : rules.purgeIndex(Math.min(snapshot.position().getIndex(), delivered), snapshot.bytes());
    }

    // ---- notifications from Ratis

    @Override
    public void notifyLeaderReady() {
        guarded("cannot start as the leader", () -> {
            events.leaderReady();
            return true;
        });
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
        events.notLeader();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        events.fatal(LOG_LOST, cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto roleInfo, boolean allServer) {
        dismissed |= !allServer;
        LOG.info("Ratis has shut down this member's Raft group (division)");
    }

    /**
     * Whether the other members responded to this member's vote request with an order to shut down, because it is not
     * in their configuration.
     */
    boolean isDismissed() {
        return dismissed;
    }

    private Keyspace keyspace() {
        LiveDirectories.Live now = current;
        if (now == null) {
            throw new IllegalStateException("keyspace: not open");
        }
        return now.keyspace();
    }

    private interface Step<T> {
        T run() throws Exception;
    }

    /**
     * Runs a step, and shuts the member down if it throws. Otherwise Ratis would leave a dead division in a live
     * process.
     */
    private <T> T guarded(String failure, Step<T> step) {
        try {
            return step.run();
        } catch (Exception | Error e) {
            events.fatal(failure, e);
            throw new IllegalStateException(failure, e);
        }
    }
}
