package dev.store.raft.consensus;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.NamedThreads;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.consensus.health.ProgressMonitor;
import dev.store.raft.consensus.leadership.LeaderFailureDetector;
import dev.store.raft.consensus.leadership.LeaderRouter;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.consensus.log.LogMemory;
import dev.store.raft.consensus.membership.EmptyStart;
import dev.store.raft.consensus.membership.FounderRules;
import dev.store.raft.consensus.membership.Membership;
import dev.store.raft.consensus.membership.MembershipUpkeep;
import dev.store.raft.consensus.membership.VoterProbe;
import dev.store.raft.consensus.membership.VoterStatus;
import dev.store.raft.consensus.proposal.PendingBatch;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.read.LinearizableReads;
import dev.store.raft.consensus.read.ReadIndex;
import dev.store.raft.consensus.replication.Appenders;
import dev.store.raft.consensus.replication.CaughtUpMembers;
import dev.store.raft.consensus.replication.CommitNotifier;
import dev.store.raft.consensus.replication.RaftPort;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.consensus.snapshot.RestoredCluster;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.consensus.transport.OwnFounding;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and wires the components of a running replica, and shuts them down in the right order. */
final class ReplicaCore implements StoreStateMachine.Events, Leadership.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCore.class);
    private static final Duration RAFT_CLOSE_TIMEOUT = Duration.ofSeconds(15);

    private final ReplicaOptions options;
    private final ReplicaDependencies dependencies;
    private final DataDirectory dataDirectory;
    private final ReplicaThreads threads;

    private final Leadership leadership = new Leadership(this);
    private final KeyspaceHolder holder = new KeyspaceHolder();
    private final Appenders appenders = new Appenders();
    private final ReplicaDependencies.WatchFeed watches;
    private final AppliedIndex applied;
    private final SnapshotStore snapshots;
    private final DiskSpace disk;
    private final StoreStateMachine machine;
    private final RaftPort raft;
    private final ReadIndex readIndex;
    private final CommitNotifier commitNotifier;
    private final RestoredCluster restored;
    private final FeatureLevelNegotiator levels;
    private final FeatureLevelGate gate;
    private final Proposer proposer;
    private final Membership membership;
    private final CaughtUpMembers caughtUpMembers;
    private final MembershipUpkeep upkeep;
    private final LeaderHandover handover;
    private final ProgressMonitor progress;
    private final ReplicaStatus status;
    private final LocalMember local;
    private final LeaderRouter leader;
    private final LinearizableReads linearizableReads;
    private final Housekeeping housekeeping;
    private final DamageMonitor damage;
    private final LeaderFailureDetector failureDetector;
    private final PeriodicWork periodicWork;

    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean failed = new AtomicBoolean();

    static ReplicaCore start(ReplicaOptions options, ReplicaDependencies dependencies) {
        DataDirectory dataDirectory = DataDirectory.open(options, dependencies.clock());
        ReplicaCore core = null;
        StartRepair repair = new StartRepair(options, dependencies);
        try {
            StartChecks.requireFreePort(options.location().raftListen());
            // Only a majority of the same history may justify a repair.
            dependencies.members().checkFounding(OwnFounding.open(options, null));
            repair.run();
            core = new ReplicaCore(options, dependencies, dataDirectory);
            core.start();
            return core;
        } catch (IOException | RuntimeException e) {
            if (core != null) {
                core.close();
            }
            closeQuietly(dataDirectory);
            throw repair.failed(StartChecks.explain(options, e));
        }
    }

    private ReplicaCore(ReplicaOptions options, ReplicaDependencies dependencies, DataDirectory dataDirectory)
            throws IOException {
        this.options = options;
        this.dependencies = dependencies;
        this.dataDirectory = dataDirectory;
        String name = options.self().name();
        this.threads = new ReplicaThreads(name);
        ScheduledExecutorService timer = threads.timer();
        Executor replies = threads.replies();
        this.watches = dependencies.watches().create(holder);
        this.applied = new AppliedIndex(timer, replies);
        this.snapshots =
                new SnapshotStore(options.dataDirectory(), dependencies.repair().format(), dependencies.fatal()::found);
        this.damage = new DamageMonitor(this, dependencies.fatal());
        this.disk = new DiskSpace(options.dataDirectory());
        StartChecks.openFiles(options, snapshots);
        EmptyStart emptyStart = dependencies.emptyStart(options);
        OwnFounding founding = emptyStart.beforeRatis(snapshots.latest());

        this.machine = new StoreStateMachine(snapshots, newLiveDirectories(), holder, applied, this);
        this.raft = new RaftPort(options, appenders, machine, dependencies.members(), founding);
        Duration electionMax = options.timings().electionMax();
        VoterStatus voters = new VoterStatus(raft::division, raft.endpoints());
        this.readIndex = new ReadIndex(
                raft.id(), this::lead, voters::currentTerm, this::commitNoOp, timer, replies, electionMax);
        this.commitNotifier = new CommitNotifier(raft::division, leadership, appenders, timer, electionMax);
        this.restored = new RestoredCluster(
                options,
                dependencies.clock(),
                () -> holder.with(Keyspace::incarnation).clusterId());
        this.levels = new FeatureLevelNegotiator(leadership, holder, raft, options.maxFeatureLevel());
        this.gate = new FeatureLevelGate(() -> holder.with(Keyspace::featureLevel), this::proposeNoOp);
        this.proposer = newProposer(name);
        this.membership = new Membership(
                raft, appenders, new VoterProbe(raft.endpoints(), raft.self()), options.timings(), this::appendNoOp);
        this.caughtUpMembers = new CaughtUpMembers(raft::division, appenders);
        RaftObserver observer = new RaftObserver(raft, voters);
        this.handover = new LeaderHandover(name, leadership, membership, observer, threads.leaderMonitor());
        this.progress = newProgressMonitor();
        this.status = newStatus();
        this.upkeep = new MembershipUpkeep(options, raft, membership, leadership, emptyStart);
        this.local = newLocalMember(voters);
        this.leader = new LeaderRouter(raft::division, leadership, local, raft.endpoints(), timer);
        this.linearizableReads = new LinearizableReads(
                () -> progress.admit(true, () -> leader.callOnce(member -> member.readIndex(voters.ownTerm()))),
                applied,
                timer,
                dependencies.members()::runDetached,
                LinearizableReads.OVERTAKEN_AFTER);
        this.housekeeping = new Housekeeping(this, threads.background());
        this.failureDetector = new LeaderFailureDetector(
                observer, observer::refusesConnections, options.timings().electionMin());
        this.periodicWork = newPeriodicWork();
    }

    private PeriodicWork newPeriodicWork() {
        return new PeriodicWork(new PeriodicWork.Dependencies(
                leadership,
                this::stillLeads,
                dependencies.leases(),
                proposer,
                () -> machine.logNeeds().nearLimit(applied.index(), LogMemory.CURRENT),
                caughtUpMembers,
                status,
                failureDetector,
                progress.heartbeats()));
    }

    private ProgressMonitor newProgressMonitor() {
        return new ProgressMonitor(new ProgressMonitor.Dependencies(
                raft,
                appenders,
                applied,
                disk,
                dependencies.leases(),
                () -> status.info().ready(),
                machine::probeDisk,
                handover::transfer,
                handover::campaign));
    }

    private ReplicaStatus newStatus() {
        return new ReplicaStatus(
                options,
                dependencies.version(),
                new ReplicaStatus.Dependencies(
                        raft, leadership, holder, applied, machine, snapshots, disk, progress, gate));
    }

    private LiveDirectories newLiveDirectories() {
        return new LiveDirectories(
                options.dataDirectory(),
                directory -> dependencies.keyspaces().open(directory, watches.listener(), dependencies.leases()),
                dependencies.repair().format());
    }

    private LocalMember newLocalMember(VoterStatus voters) {
        return new LocalMember(new LocalMember.Dependencies(
                proposer,
                disk,
                progress,
                readIndex,
                leadership,
                holder,
                applied,
                dependencies.leases(),
                ids -> holder.with(state -> restored.renewable(state, ids)),
                membership,
                voters,
                () -> FounderRules.response(voters, raft, appenders),
                this::statusResponse,
                options.maxFeatureLevel()));
    }

    private StatusResponse statusResponse() {
        StatusResponse response = damage.explain(status.response(watches.hub().size()));
        // A member with a hung disk also loses its leader, which would be blamed on the network.
        return progress.isBypassed() ? response : upkeep.explain(response);
    }

    private Proposer newProposer(String name) {
        return new Proposer(
                name,
                options.batching(),
                options.timings().proposalTimeout(),
                new Proposer.Wiring(
                        dependencies.clock(),
                        () -> holder.with(Keyspace::wallTimeMs),
                        dependencies.leases()::leaseTimeMs,
                        leadership,
                        raft,
                        threads.replies(),
                        commitNotifier::settled,
                        appenders::allLinked,
                        entry -> {
                            restored.begin(entry);
                            levels.stamp(entry);
                        }));
    }

    private void start() throws IOException {
        upkeep.beforeStart();
        raft.start();
        progress.start(threads.timer());
        upkeep.start();
        housekeeping.checkLogReachesState();
        proposer.start();
        periodicWork.start(threads);
        housekeeping.start();
        damage.start();
        levels.start(threads.background(), Duration.ofSeconds(1));
    }

    /** Appends a no-op entry. */
    private void appendNoOp() {
        var _ = commitNoOp();
    }

    private void proposeNoOp() {
        var _ = leader.callOnce(member -> member.propose(noOp()));
    }

    private CompletableFuture<?> commitNoOp() {
        return proposer.propose(noOp());
    }

    /** A no-op command. */
    static Command noOp() {
        return LeaderLeaseKeeper.JOB
                .command()
                .setCheckpointLeases(CheckpointLeases.getDefaultInstance())
                .build();
    }

    private ReadIndex.@Nullable LeaderSample lead() {
        Leadership.Term term = leadership.current();
        RaftServer.Division division = raft.division();
        long committed = division.getRaftLog().getLastCommittedIndex();
        // Leadership is checked after the commit index was read: a member that leads this term now also led it then.
        if (term == null || !division.getInfo().isLeaderReady() || !restored.hasBegun() || !stillLeads(term)) {
            return null;
        }
        return new ReadIndex.LeaderSample(term.number(), committed, Quorum.of(division.getRaftConf()));
    }

    private boolean stillLeads(Leadership.Term term) {
        var info = raft.division().getInfo();
        return info.isLeader() && info.getCurrentTerm() == term.number();
    }

    // ---- state machine events

    @Override
    public void leaderReady() {
        leadership.gain(raft.division().getInfo().getCurrentTerm());
        commitNotifier.settled();
        if (!restored.hasBegun() || !gate.isOpen()) {
            appendNoOp();
        }
    }

    @Override
    public void logUnreadable() {
        damage.scrubNow();
    }

    @Override
    public void notLeader() {
        leadership.lose();
    }

    @Override
    public void stateReplaced(long revision, long compactRevision) {
        if (revision > 0) {
            watches.listener().onSnapshotInstalled(revision, compactRevision);
        }
    }

    @Override
    public void fatal(String reason, @Nullable Throwable cause) {
        if (!closed.get() && failed.compareAndSet(false, true)) {
            LOG.error("member {} is shutting down: {}", options.self().name(), reason, cause);
            dependencies.fatal().fatal(reason, cause);
        }
    }

    @Override
    public @Nullable PendingBatch pending(RaftClientRequest request) {
        return raft.pending(request);
    }

    // ---- leadership events

    @Override
    public void gained(long term) {
        holder.with(keyspace -> {
            dependencies.leases().lead(term, keyspace.leaseTimeMs(), keyspace.leases());
            return true;
        });
        LOG.info("member {} became the leader in term {}", options.self().name(), term);
    }

    @Override
    public void lost() {
        dependencies.leases().follow();
        readIndex.fail();
        LOG.info("member {} is no longer the leader", options.self().name());
    }

    // ---- components

    ReplicaOptions options() {
        return options;
    }

    FeatureLevelGate gate() {
        return gate;
    }

    Leadership leadership() {
        return leadership;
    }

    RestoredCluster restored() {
        return restored;
    }

    boolean leads() {
        return leadership.leading();
    }

    CommitNotifier commitNotifier() {
        return commitNotifier;
    }

    LeaderRouter leader() {
        return leader;
    }

    ScheduledExecutorService timer() {
        return threads.timer();
    }

    LinearizableReads linearizableReads() {
        return linearizableReads;
    }

    Proposer proposer() {
        return proposer;
    }

    LocalMember local() {
        return local;
    }

    AppliedIndex applied() {
        return applied;
    }

    KeyspaceHolder holder() {
        return holder;
    }

    ProgressMonitor progress() {
        return progress;
    }

    ReplicaStatus status() {
        return status;
    }

    LeaderFailureDetector failureDetector() {
        return failureDetector;
    }

    Housekeeping housekeeping() {
        return housekeeping;
    }

    ReplicaDependencies.WatchFeed watches() {
        return watches;
    }

    RaftPort raft() {
        return raft;
    }

    Appenders appenders() {
        return appenders;
    }

    StoreStateMachine machine() {
        return machine;
    }

    SnapshotStore snapshots() {
        return snapshots;
    }

    DiskSpace disk() {
        return disk;
    }

    boolean isDamaged() {
        return damage.isDamaged();
    }

    boolean isClosed() {
        return closed.get();
    }

    // ---- shutdown

    void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        handOver(LeaderHandover.TIMEOUT);
        proposer.close();
        watches.hub().close();
        threads.stopPeriodicWork();
        upkeep.close();
        damage.close();
        boolean ended = closeRaft();
        leadership.lose();
        applied.close();
        threads.stopReplies();
        if (ended) {
            holder.close();
            closeQuietly(dataDirectory);
        } else {
            // The apply thread may still be running, and RocksDB must not be closed under it. The process is exiting
            // anyway.
            LOG.warn(
                    "member {}: Ratis did not shut down within {}",
                    options.self().name(),
                    RAFT_CLOSE_TIMEOUT);
        }
    }

    /** Closes Ratis with a timeout. Ratis waits for its threads indefinitely, which a stopping process must not do. */
    private boolean closeRaft() {
        Thread closer = new NamedThreads("close-" + options.self().name()).newThread(() -> closeQuietly(raft));
        closer.start();
        try {
            return closer.join(RAFT_CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !closer.isAlive();
        }
    }

    void handOver(Duration timeout) {
        handover.beforeShutdown(timeout);
    }

    private static void closeQuietly(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.warn("cannot close {}: {}", part.getClass().getSimpleName(), e.toString());
        }
    }
}
