package dev.store.raft.consensus;

import dev.store.raft.consensus.proposal.PendingBatch;
import dev.store.raft.consensus.ratis.log.FollowerLogNeeds;
import dev.store.raft.consensus.ratis.replication.PersistentState;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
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
 * The state machine as Ratis sees it. It passes Ratis' calls to {@link AppliedState}, {@link StateSnapshots} and {@link LogDurability}.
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
    private final KeyspaceHolder holder;
    private final Events events;
    private final AppliedState state;
    private final StateSnapshots stateSnapshots;

    private volatile @Nullable LogDurability durability;
    private volatile boolean dismissed;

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
        this.holder = holder;
        this.events = events;
        this.state = new AppliedState(holder, appliedIndex);
        this.stateSnapshots = new StateSnapshots(snapshots, live, state);
    }

    // ---- lifecycle

    @Override
    public void initialize(RaftServer raftServer, RaftGroupId raftGroupId, RaftStorage storage) throws IOException {
        super.initialize(raftServer, raftGroupId, storage);
        Path logDirectory = storage.getStorageDir().getCurrentDir().toPath();
        durability = new LogDurability(logDirectory, () -> raftServer.getDivision(raftGroupId));
        getLifeCycle().transition(LifeCycle.State.STARTING);
        stateSnapshots.open(raftServer.getProperties(), logDirectory);
        if (stateSnapshots.leavesGapBefore(logDirectory)) {
            takeSnapshot();
        }
        stateSnapshots.retainLog();
        // The changes in the stored state were delivered before the restart, to listeners that no longer exist.
        events.stateReplaced(holder.currentRevision(), holder.compactRevision());
        state.replay(snapshots.dataDirectory(), logDirectory, entry -> {
            if (entry.hasStateMachineLogEntry()) {
                apply(entry, null);
            } else {
                notifyTermIndexUpdated(entry.getTerm(), entry.getIndex());
            }
        });
        getLifeCycle().transition(LifeCycle.State.RUNNING);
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
            stateSnapshots.install();
            LOG.info(
                    "snapshot at index {} installed, revision {}",
                    state.position().getIndex(),
                    holder.currentRevision());
            events.stateReplaced(holder.currentRevision(), holder.compactRevision());
            getLifeCycle().transition(LifeCycle.State.RUNNING);
            return true;
        });
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose(holder::close);
        state.close();
    }

    /** Called by the log writer thread before it syncs what it wrote. */
    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        onLog(log -> log.beforeSync(logIndex, state.position().getIndex()));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void forceVote() {
        onLog(LogDurability::forceVote);
    }

    void probeDisk() {
        onLog(LogDurability::probe);
    }

    @Override
    public void logUnreadable() {
        events.logUnreadable();
    }

    private void onLog(LogStep step) {
        LogDurability log = durability;
        if (log != null) {
            guarded(LOG_LOST, () -> {
                step.run(log);
                return true;
            });
        }
    }

    private interface LogStep {
        void run(LogDurability log) throws IOException;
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

    private void apply(LogEntryProto entry, @Nullable PendingBatch pending) {
        guarded("cannot apply a log entry", () -> {
            state.apply(entry, pending);
            return true;
        });
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        guarded("cannot store the applied index", () -> {
            state.skip(term, index);
            return true;
        });
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return state.position();
    }

    /** The bytes of entries applied since startup, for the schedules of snapshots and flushes. */
    long bytesApplied() {
        return state.bytesApplied();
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
        return stateSnapshots.logNeeds();
    }

    /**
     * Takes a snapshot, and returns the index up to which Ratis may purge the log. Ratis gets the snapshot's own index
     * from the storage.
     */
    @Override
    public long takeSnapshot() throws IOException {
        return guarded("cannot take a snapshot", stateSnapshots::take);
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
