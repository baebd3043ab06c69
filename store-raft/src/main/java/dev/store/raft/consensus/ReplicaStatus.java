package dev.store.raft.consensus;

import dev.store.api.v1.FeatureLevelStatus;
import dev.store.api.v1.LogFigures;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ResponseHeader;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.StorageFigures;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.health.ProgressMonitor;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.membership.OwnMembership;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.ratis.transport.Endpoints;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.Keyspace.KeyspaceStats;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** Reports a replica's role, progress, storage statistics and problems. */
final class ReplicaStatus {
    private final UUID groupId;
    private final long clusterId;
    private final long memberId;
    private final String self;
    private final String version;
    private final int maxFeatureLevel;
    private final RaftPort raft;
    private final Leadership leadership;
    private final KeyspaceHolder holder;
    private final AppliedIndex applied;
    private final SnapshotStore snapshots;
    private final DiskSpace disk;
    private final ProgressMonitor progress;
    private final FeatureLevelGate gate;
    private final Path logDirectory;
    private final long startedAt = System.nanoTime();
    private final Readiness readiness = new Readiness();
    private final StoreStateMachine machine;
    /** The ids by name. Each takes a SHA-256 hash, and many periodic jobs ask for the members. */
    private final Map<String, Long> memberIds = new ConcurrentHashMap<>();

    private volatile boolean keepsUp;
    private volatile boolean awaitsLevel;
    private volatile long logBytes;

    ReplicaStatus(ReplicaOptions options, String version, Dependencies dependencies) {
        this.groupId = options.groupId();
        this.self = options.self().name();
        this.clusterId = MemberIds.cluster(groupId);
        this.memberId = MemberIds.member(self);
        this.version = version;
        this.maxFeatureLevel = options.maxFeatureLevel();
        this.raft = dependencies.raft();
        this.leadership = dependencies.leadership();
        this.holder = dependencies.holder();
        this.applied = dependencies.applied();
        this.machine = dependencies.machine();
        this.snapshots = dependencies.snapshots();
        this.disk = dependencies.disk();
        this.progress = dependencies.progress();
        this.gate = dependencies.gate();
        this.logDirectory = DataDirectory.logDirectory(options);
    }

    /** The components that the status is read from. */
    record Dependencies(
            RaftPort raft,
            Leadership leadership,
            KeyspaceHolder holder,
            AppliedIndex applied,
            StoreStateMachine machine,
            SnapshotStore snapshots,
            DiskSpace disk,
            ProgressMonitor progress,
            FeatureLevelGate gate) {}

    /** Measures the size of the log. Disk access may hang, so status requests use the last measurement. */
    void measure() {
        logBytes = Directories.bytes(logDirectory);
    }

    /** Checks and returns whether this member keeps up; called several times a second, by one thread. */
    boolean updateReadiness() {
        RaftServer.Division division = raft.division();
        DivisionInfo info = division.getInfo();
        boolean current = readiness.update(
                new Readiness.Sample(
                        leadership.leading() || otherLeader() != null,
                        info.getCurrentTerm(),
                        machine.getLastAppliedTermIndex().getTerm(),
                        applied.index(),
                        division.getRaftLog().getLastCommittedIndex()),
                System.nanoTime());
        if (current) {
            gate.check();
        }
        awaitsLevel = current && !gate.isOpen();
        keepsUp = current && !awaitsLevel;
        return keepsUp;
    }

    ReplicaInfo info() {
        return info(false);
    }

    /** @param held whether the server has a reason of its own not to be ready */
    ReplicaInfo info(boolean held) {
        RaftServer.Division division = raft.division();
        DivisionInfo info = division.getInfo();
        boolean leading = leadership.leading();
        String other = otherLeader();
        // A node that is still joining is not ready: a rolling restart must not go on to the next member yet.
        boolean admitted = leading || OwnMembership.isAdmitted(division);
        return new ReplicaInfo(
                clusterId,
                memberId,
                self,
                admitted ? role(info, leading) : MemberRole.MEMBER_ROLE_LEARNER,
                info.getCurrentTerm(),
                leading ? self : other,
                applied.revision(),
                applied.index(),
                Math.max(division.getRaftLog().getLastCommittedIndex(), progress.committedElsewhere()),
                !held && admitted && keepsUp && progress.keepsUp() && (leading || other != null),
                members(division));
    }

    StatusResponse response(long watches) {
        // The applied index and the state hash come from one state, because operators compare the pair between members.
        KeyspaceStats stats = holder.with(Keyspace::stats);
        ReplicaInfo info = info();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setClusterId(info.clusterId())
                        .setMemberId(info.memberId())
                        .setRevision(info.revision())
                        .setRaftTerm(info.term()))
                .setName(self)
                .setVersion(version)
                .setRole(info.role())
                .setLeader(info.leader() == null ? "" : info.leader())
                .setGroupId(groupId.toString())
                .setLog(log(info, stats.appliedIndex()))
                .setWatches(watches)
                .setUptimeSeconds((System.nanoTime() - startedAt) / 1_000_000_000L)
                .addAllProblems(progress.problems())
                .addAllProblems(problems(info))
                .addAllProblems(disk.problems());
        return holder.with(keyspace -> response.setStorage(storage(keyspace, stats))
                .setFeatureLevel(FeatureLevelStatus.newBuilder()
                        .setCurrent(keyspace.featureLevel())
                        .setSupported(FeatureLevel.NEWEST)
                        .setHold(maxFeatureLevel < FeatureLevel.NEWEST ? maxFeatureLevel : 0))
                .addAllProblems(clockProblems(keyspace.wallTimeMs(), System.currentTimeMillis()))
                .setLeases(keyspace.leaseCounts().values().stream()
                        .mapToInt(Long::intValue)
                        .sum())
                .build());
    }

    private LogFigures log(ReplicaInfo info, long appliedIndex) {
        RaftLog log = raft.division().getRaftLog();
        LogFigures.Builder stats = LogFigures.newBuilder()
                .setCommittedIndex(info.committedIndex())
                .setAppliedIndex(appliedIndex)
                .setFirstIndex(log.getStartIndex())
                .setLastIndex(log.getNextIndex() - 1)
                .setLogBytes(logBytes)
                .setSnapshotIndex(-1);
        SnapshotStore.Snapshot snapshot = snapshots.latest();
        if (snapshot != null) {
            stats.setSnapshotIndex(snapshot.position().getIndex())
                    .setSnapshotBytes(snapshot.bytes())
                    .setSnapshotAtMs(snapshot.takenAtMs());
        }
        return stats.build();
    }

    private StorageFigures storage(Keyspace keyspace, KeyspaceStats stats) {
        return StorageFigures.newBuilder()
                .setDbSizeBytes(stats.diskBytes())
                .setLiveBytes(stats.liveBytes())
                .setEstimatedKeys(stats.estimatedKeys())
                .setCompactRevision(keyspace.compactRevision())
                .setPhysicallyCompactedRevision(stats.physicallyCompactedRevision())
                .setStateHash(stats.stateHash())
                .setFreeBytes(disk.freeBytes())
                .setFull(disk.isNearlyFull())
                .build();
    }

    private List<String> problems(ReplicaInfo info) {
        List<String> problems = new ArrayList<>();
        if (info.leader() == null) {
            problems.add("no leader is known");
        } else if (awaitsLevel) {
            problems.add(gate.problem());
        } else if (!info.ready() && (progress.keepsUp() || info.appliedIndex() < info.committedIndex())) {
            problems.add("catching up: applied " + info.appliedIndex() + " of " + info.committedIndex());
        }
        return problems;
    }

    /**
     * Reports clock skew. The clocks of members may differ by some seconds, but more than a minute means that one is
     * wrong.
     */
    static List<String> clockProblems(long newestMs, long clockMs) {
        long aheadSeconds = (newestMs - clockMs) / 1_000;
        return aheadSeconds <= 60
                ? List.of()
                : List.of("clock: the latest write has a timestamp " + aheadSeconds
                        + " s ahead of this member's clock; one member's clock is or was wrong: compare `date -u`"
                        + " on all members, and correct the one that differs");
    }

    private @Nullable String otherLeader() {
        RaftPeerId leader = progress.leader();
        return leader == null || leader.equals(raft.self()) ? null : RaftIds.name(leader);
    }

    private static MemberRole role(DivisionInfo info, boolean leading) {
        return switch (info.getCurrentRole()) {
            case LEADER -> leading ? MemberRole.MEMBER_ROLE_LEADER : MemberRole.MEMBER_ROLE_CANDIDATE;
            case FOLLOWER -> MemberRole.MEMBER_ROLE_FOLLOWER;
            case CANDIDATE -> MemberRole.MEMBER_ROLE_CANDIDATE;
            case LISTENER -> MemberRole.MEMBER_ROLE_LEARNER;
            case UNRECOGNIZED -> MemberRole.MEMBER_ROLE_UNKNOWN;
        };
    }

    private List<ReplicaInfo.MemberAddress> members(RaftServer.Division division) {
        List<ReplicaInfo.MemberAddress> members = new ArrayList<>();
        add(members, division.getRaftConf().getCurrentPeers(), false);
        add(members, division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER), true);
        members.sort(Comparator.comparing(ReplicaInfo.MemberAddress::name));
        return members;
    }

    private void add(List<ReplicaInfo.MemberAddress> members, Collection<RaftPeer> peers, boolean learner) {
        for (RaftPeer peer : peers) {
            String name = RaftIds.name(peer.getId());
            Endpoints place = raft.endpoints().of(peer);
            members.add(new ReplicaInfo.MemberAddress(
                    memberIds.computeIfAbsent(name, MemberIds::member), name, place.client(), place.raft(), learner));
        }
    }
}
