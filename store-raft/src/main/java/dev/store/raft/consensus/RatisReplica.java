package dev.store.raft.consensus;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.BackupSource;
import dev.store.raft.HeapScale;
import dev.store.raft.LeaderContact;
import dev.store.raft.MemberCalls;
import dev.store.raft.Replica;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaHealth;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.SnapshotFile;
import dev.store.raft.WriteTraceListener;
import dev.store.raft.access.AccessTable;
import dev.store.raft.consensus.leadership.KeepAliveBatcher;
import dev.store.raft.consensus.leadership.RetrySafety;
import dev.store.raft.consensus.proposal.WriteMemory;
import dev.store.raft.consensus.read.LinearizableReads;
import dev.store.raft.consensus.read.ReadYourWrites;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.lease.ExpiryPause;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Failure;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.raft.watch.WatchHub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Replica} on Apache Ratis. */
public final class RatisReplica implements Replica {
    private final ReplicaOptions options;
    private final ReplicaCore core;
    private final WriteMemory writes =
            new WriteMemory(ReplicaOptions.Batching.DEFAULT.queueBytes() * HeapScale.factor());
    private volatile BiConsumer<Command, Failure> observedDenials = (command, denial) -> {};
    private final Duration timeout;
    private final KeepAliveBatcher keepAlives;
    private final MemberCalls served;
    private final ReadYourWrites readYourWrites;
    private volatile Function<Command, @Nullable CompletableFuture<Void>> check = command -> null;
    private volatile BooleanSupplier held = () -> false;

    private RatisReplica(ReplicaOptions options, ReplicaCore core, Executor detached, Duration timeout) {
        this.options = options;
        this.core = core;
        this.timeout = timeout;
        this.keepAlives = new KeepAliveBatcher(
                this::renewAtLeader,
                core.threads.timer(),
                detached,
                LinearizableReads.OVERTAKEN_AFTER,
                KeepAliveBatcher.LINGER);
        this.served = new RemoteCallHandler(core.local, core.commitNotifier::wanted);
        this.readYourWrites = new ReadYourWrites(core.leadership::leading, core.applied, core.linearizableReads::await);
    }

    /**
     * Starts a member: repairs and opens its data directory, connects to the other members, and begins to apply
     * entries. Returns before a leader is known; {@link #info()} reports when the member is ready.
     *
     * @throws ReplicaException if the member cannot start, with a message for the operator
     */
    public static RatisReplica open(ReplicaOptions options, ReplicaDependencies dependencies) {
        // Long enough for an election to finish, and short enough that a caller gets an error before its own deadline.
        Duration timeout = options.timings().electionMax().multipliedBy(3);
        RatisReplica replica = new RatisReplica(
                options, ReplicaLifecycle.start(options, dependencies), dependencies.members()::runDetached, timeout);
        if (options.loneFounding().isPresent() && replica.info().members().size() > 1) {
            replica.close();
            throw new ReplicaException(options.loneFounding().get());
        }
        return replica;
    }

    @Override
    public ReplicaInfo info() {
        return core.status.info(held.getAsBoolean());
    }

    @Override
    public void holdReadiness(BooleanSupplier condition) {
        held = condition;
    }

    @Override
    public ReplicaHealth health() {
        return core.progress.health();
    }

    @Override
    public boolean isLeftBehind() {
        return core.progress.isLeftBehind();
    }

    @Override
    public LeaderContact leaderContact() {
        return core.progress.leaderContact();
    }

    @Override
    public boolean isLeader() {
        return core.raft.division().getInfo().isLeader();
    }

    @Override
    public long term() {
        return core.raft.division().getInfo().getCurrentTerm();
    }

    @Override
    public ClusterIncarnation incarnation() {
        if (!core.restored.hasBegun()) {
            throw new StoreException(ErrorCode.NOT_READY, "the restored cluster waits for its first leader");
        }
        return core.holder.with(Keyspace::incarnation);
    }

    @Override
    public AccessTable access() {
        return core.holder.with(Keyspace::access);
    }

    @Override
    public int featureLevel() {
        return core.holder.with(Keyspace::featureLevel);
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        return propose(command, timeout);
    }

    @Override
    public void guard(Function<Command, @Nullable CompletableFuture<Void>> guard) {
        check = guard;
    }

    @Override
    public void onObservedDenial(BiConsumer<Command, Failure> listener) {
        observedDenials = listener;
    }

    @Override
    public void trace(WriteTraceListener observer) {
        core.proposer.trace(observer);
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command, Duration atMost) {

        return writes.admit(command, () -> checkAndPropose(command, atMost));
    }

    private CompletableFuture<CommandResult> checkAndPropose(Command command, Duration atMost) {
        return core.progress.admit(true, () -> {
            CompletableFuture<Void> checked = check.apply(command);
            return checked == null
                    ? proposeAdmitted(command, atMost)
                    : checked.thenCompose(done -> proposeAdmitted(command, atMost));
        });
    }

    private <T> CompletableFuture<T> callLeader(
            Duration wait, RetrySafety safety, Function<MemberCalls, CompletableFuture<T>> call) {
        return core.progress.admit(false, () -> core.leader.call(wait, safety, call));
    }

    private CompletableFuture<CommandResult> proposeAdmitted(Command command, Duration atMost) {
        Duration wait = shorter(timeout, atMost);
        if (core.gate.hasLevel() || (core.leadership.leading() && core.gate.isOpen())) {
            return send(command, wait);
        }
        return send(ReplicaCore.noOp(), wait)
                .thenCompose(result -> core.linearizableReads.await(wait))
                .thenCompose(applied -> core.gate.hasLevel()
                        ? send(command, wait)
                        : CompletableFuture.failedFuture(new StoreException(ErrorCode.NOT_READY, core.gate.problem())));
    }

    private CompletableFuture<CommandResult> send(Command command, Duration wait) {
        return core.leader
                .call(
                        wait,
                        command.hasOperation() ? RetrySafety.DEDUPLICATED : RetrySafety.UNSAFE,
                        member -> member.propose(command))
                .thenCompose(result -> {
                    if (result.hasObservedDenial()) {
                        observedDenials.accept(command, result.getObservedDenial());
                    }
                    return readYourWrites.await(command, result);
                });
    }

    @Override
    public CompletableFuture<Long> fresh(ReadOptions options, Duration timeout) {
        return whenFresh(options, timeout).thenApply(done -> core.holder.currentRevision());
    }

    @Override
    public KeyspaceView view() {
        return core.holder.view();
    }

    @Override
    public Keyspace.Newest newest(ByteString scopedKey) {
        return core.holder.newest(scopedKey);
    }

    /** Completes when this member's state has the consistency that the options require. */
    private CompletableFuture<Void> whenFresh(ReadOptions options, Duration timeout) {
        if (options.getAtLeastRevision() < 0) {
            return CompletableFuture.failedFuture(new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "at_least_revision: " + options.getAtLeastRevision() + " (expected: >= 0)"));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        CompletableFuture<Void> fresh = options.getConsistency() == ReadConsistency.READ_CONSISTENCY_SERIALIZABLE
                ? CompletableFuture.completedFuture(null)
                : core.progress.admit(true, () -> core.linearizableReads.await(timeout));
        return options.getAtLeastRevision() == 0
                ? fresh
                : fresh.thenCompose(done -> core.applied.awaitRevision(options.getAtLeastRevision(), left(deadline)));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Duration left(long deadline) {
        return Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime()));
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        return core.progress.admitKeepAlive(() -> keepAlives.keepAlive(namespace, leaseIds));
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAliveSoon(String namespace, List<Long> leaseIds) {
        return core.progress.admitKeepAlive(() -> keepAlives.keepAliveSoon(namespace, leaseIds));
    }

    private CompletableFuture<KeepAliveReply> renewAtLeader(String namespace, List<Long> leaseIds) {
        return core.progress
                .heartbeats()
                .observe(core.local
                        .currentTerm()
                        .thenCompose(own -> core.leader.call(
                                timeout,
                                RetrySafety.IDEMPOTENT,
                                member -> member.keepAlive(own, namespace, leaseIds))));
    }

    @Override
    public void setClientLoad(ClientLoad load) {
        core.progress.heartbeats().setPortLoad(load);
    }

    @Override
    public ExpiryPause expiryPause() {
        return core.progress.heartbeats().pause();
    }

    @Override
    public Duration leaseOverdue() {
        return core.progress.heartbeats().overdue();
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        return callLeader(timeout, RetrySafety.IDEMPOTENT, member -> member.timeToLive(namespace, leaseId));
    }

    @Override
    public Map<String, Long> leaseCounts() {
        return core.holder.with(Keyspace::leaseCounts);
    }

    @Override
    public List<LeaseState> leases() {
        return core.holder.with(Keyspace::leases);
    }

    @Override
    public Optional<LeaseState> lease(long leaseId) {
        return core.holder.with(keyspace -> keyspace.lease(leaseId));
    }

    @Override
    public List<ByteString> leaseKeys(long leaseId) {
        return core.holder.with(keyspace -> keyspace.leaseKeys(leaseId));
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        return changeMembership(change, timeout.multipliedBy(3));
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change, Duration atMost) {
        if (change.hasAddLearner() && options.loneFounding().isPresent()) {
            // The first addition always arrives here, because the cluster has no other member yet.
            return CompletableFuture.failedFuture(new StoreException(
                    ErrorCode.UNSAFE_MEMBERSHIP, options.loneFounding().get()));
        }
        Duration longest = shorter(timeout.multipliedBy(3), atMost);
        return callLeader(longest, RetrySafety.AWAITED, member -> member.changeMembership(change));
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        return transferLeadership(asker, name, timeout);
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name, Duration atMost) {
        return callLeader(
                shorter(timeout, atMost), RetrySafety.AWAITED, member -> member.transferLeadership(asker, name));
    }

    @Override
    public History history() {
        return core.holder;
    }

    @Override
    public CompletableFuture<Void> awaitPhysicalCompaction(long revision) {
        return core.holder.with(keyspace -> keyspace.awaitPhysicalCompaction(revision));
    }

    @Override
    public CompletableFuture<SnapshotFile> writeSnapshot(Path file) {
        if (core.applied.index() > 0) {
            return core.housekeeping.writeSnapshot(file);
        }
        // Ratis takes no snapshot at index 0, which is where a cluster stays until its first write.
        return send(ReplicaCore.noOp(), timeout)
                .thenCompose(result -> core.applied.awaitIndex(1, timeout))
                .thenCompose(applied -> core.housekeeping.writeSnapshot(file));
    }

    @Override
    public BackupSource backupSource() {
        return new RatisBackupSource(core);
    }

    @Override
    public boolean isDiskFull() {
        return core.disk.isNearlyFull();
    }

    @Override
    public WatchHub watchHub() {
        return core.watches.hub();
    }

    @Override
    public MemberCalls localCalls() {
        return served;
    }

    @Override
    public void handOver(Duration timeout) {
        core.handover.beforeShutdown(timeout);
    }

    @Override
    public void close() {
        ReplicaLifecycle.close(core);
    }

    /** The replica's internal components. */
    ReplicaCore core() {
        return core;
    }
}
