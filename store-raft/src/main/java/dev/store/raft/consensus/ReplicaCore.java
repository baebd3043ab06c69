package dev.store.raft.consensus;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.consensus.founding.EmptyStart;
import dev.store.raft.consensus.founding.OwnFounding;
import dev.store.raft.consensus.health.ProgressMonitor;
import dev.store.raft.consensus.leadership.LeaderFailureDetector;
import dev.store.raft.consensus.leadership.LeaderRouter;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.consensus.membership.FounderResponse;
import dev.store.raft.consensus.membership.Membership;
import dev.store.raft.consensus.membership.MembershipUpkeep;
import dev.store.raft.consensus.membership.VoterProbe;
import dev.store.raft.consensus.membership.VoterStatus;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.ratis.log.LogMemory;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.CaughtUpMembers;
import dev.store.raft.consensus.ratis.replication.CommitNotifier;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.read.LinearizableReads;
import dev.store.raft.consensus.read.ReadIndex;
import dev.store.raft.consensus.recovery.DamageMonitor;
import dev.store.raft.consensus.recovery.RunningMember;
import dev.store.raft.consensus.snapshot.LiveDirectories;
import dev.store.raft.consensus.snapshot.RestoredCluster;
import dev.store.raft.consensus.snapshot.SnapshotStore;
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
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Creates and wires the components of a replica. {@link ReplicaLifecycle} starts and stops them. */
final class ReplicaCore {

    final ReplicaOptions options;
    final ReplicaDependencies dependencies;
    final DataDirectory dataDirectory;
    final ReplicaThreads threads;

    final ReplicaEvents events = new ReplicaEvents(this);
    final Leadership leadership = new Leadership(events);
    final KeyspaceHolder holder = new KeyspaceHolder();
    final Appenders appenders = new Appenders();
    final ReplicaDependencies.WatchFeed watches;
    final AppliedIndex applied;
    final SnapshotStore snapshots;
    final DiskSpace disk;
    final StoreStateMachine machine;
    final RaftPort raft;
    final ReadIndex readIndex;
    final CommitNotifier commitNotifier;
    final RestoredCluster restored;
    final FeatureLevelNegotiator levels;
    final FeatureLevelGate gate;
    final Proposer proposer;
    private final Membership membership;
    private final CaughtUpMembers caughtUpMembers;
    final MembershipUpkeep upkeep;
    final LeaderHandover handover;
    final ProgressMonitor progress;
    final ReplicaStatus status;
    final LocalMember local;
    final LeaderRouter leader;
    final LinearizableReads linearizableReads;
    final Housekeeping housekeeping;
    final DamageMonitor damage;
    final LeaderFailureDetector failureDetector;
    final PeriodicWork periodicWork;

    final AtomicBoolean closed = new AtomicBoolean();

    ReplicaCore(ReplicaOptions options, ReplicaDependencies dependencies, DataDirectory dataDirectory)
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
        this.disk = new DiskSpace(options.dataDirectory());
        StartChecks.openFiles(options, snapshots);
        EmptyStart emptyStart = dependencies.emptyStart(options);
        SnapshotStore.Snapshot latest = snapshots.latest();
        OwnFounding founding = emptyStart.beforeRatis(latest == null ? null : latest.position());

        this.machine = new StoreStateMachine(snapshots, newLiveDirectories(), holder, applied, events);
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
        this.gate = new FeatureLevelGate(holder, this::proposeNoOp);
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
        this.damage = newDamageMonitor();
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

    private DamageMonitor newDamageMonitor() throws IOException {
        return new DamageMonitor(
                new RunningMember(
                        options,
                        raft,
                        snapshots,
                        disk,
                        leadership,
                        () -> status.info().ready(),
                        local::transferLeadership,
                        closed::get),
                dependencies.fatal());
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
                () -> FounderResponse.of(voters, raft, appenders),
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

    /** Appends a no-op entry. */
    void appendNoOp() {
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
}
