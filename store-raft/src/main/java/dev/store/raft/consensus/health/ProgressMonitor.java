package dev.store.raft.consensus.health;

import dev.store.api.error.StoreException;
import dev.store.raft.AlignedTimer;
import dev.store.raft.LeaderContact;
import dev.store.raft.ReplicaHealth;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.v1.HealthReport;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's health check once a second: it exchanges reports with the other members, diagnoses this member, and
 * replaces an unfit leader (ADR 0036).
 *
 * <p>Nothing here waits for the disk, or takes Ratis' server lock or log lock. A thread that waits for a hung disk may
 * hold either.
 */
public final class ProgressMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final Dependencies member;
    private final RaftPort raft;
    private final HealthExchange exchange;
    private final Failover failover;
    private final HeartbeatTrouble heartbeats;
    private final KnownLeader knownLeader;

    /** Null until the log is open. */
    private volatile @Nullable DiskLatency disk;

    /** The highest index that another member had applied at each of the last checks, the newest first. */
    private volatile List<Long> appliedElsewhere = List.of(-1L);

    private volatile SelfDiagnosis diagnosis = SelfDiagnosis.HEALTHY;
    private volatile CompletableFuture<String> reportedLeader = new CompletableFuture<>();

    // Used only by the checking thread.
    private final Map<ReplicaHealth.Fault, Long> loggedAt = new EnumMap<>(ReplicaHealth.Fault.class);

    /** Written only by the checking thread. */
    private volatile long noContactChecks;

    /**
     * The member's components. The last two must not block.
     *
     * @param sync syncs something on the log's disk
     * @param transfer starts a transfer of leadership to a named member
     * @param campaign starts an election, unless the given term has ended
     */
    public record Dependencies(
            RaftPort raft,
            Appenders appenders,
            AppliedIndex applied,
            DiskSpace space,
            LeaseKeeper leases,
            BooleanSupplier ready,
            Runnable sync,
            Consumer<String> transfer,
            LongConsumer campaign) {}

    public ProgressMonitor(Dependencies member) {
        this.member = member;
        this.raft = member.raft();
        this.heartbeats = new HeartbeatTrouble(member.leases());
        this.knownLeader = new KnownLeader(raft::division);
        this.exchange = new HealthExchange(raft.endpoints(), this::replicates);
        this.failover = new Failover(member.transfer(), member.campaign());
    }

    /** Starts the checks, after Ratis has started. */
    public void start(ScheduledExecutorService timer) {
        disk = new DiskLatency(raft.division().getRaftLog(), member.sync());
        AlignedTimer.repeat(timer, PERIOD, () -> {
            try {
                check();
            } catch (RuntimeException e) {
                if (!timer.isShutdown()) {
                    LOG.warn("the health check failed", e);
                }
            }
        });
    }

    private void check() {
        knownLeader.check();
        List<HealthReport> others = exchange.reports();
        long highest =
                others.stream().mapToLong(HealthReport::getAppliedIndex).max().orElse(-1);
        appliedElsewhere = Stream.concat(Stream.of(highest), appliedElsewhere.stream())
                .limit(ClusterHealth.LEFT_BEHIND_CHECKS)
                .toList();
        ClusterHealth cluster = comparedWith(others);
        HealthReport own = cluster.own();
        diagnose(cluster);
        failover.check(cluster);
        heartbeats.check(own, others);
        if (own.getChecksBehind() > 1 || noContactChecks > 1) {
            disk().probe();
        }
        cluster.leaderOfOthers().filter(leader -> !leader.equals(raft.id())).ifPresent(leader -> {
            CompletableFuture<String> waiting = reportedLeader;
            reportedLeader = new CompletableFuture<>();
            waiting.complete(RaftIds.name(leader));
        });
        exchange.send(own, raft.members());
    }

    private void diagnose(ClusterHealth cluster) {
        noContactChecks = SelfDiagnosis.lacksLeader(cluster) ? noContactChecks + 1 : 0;
        List<String> oneWay = exchange.peers().entrySet().stream()
                .filter(peer -> peer.getValue().oneWayChecks() >= SelfDiagnosis.NO_CONTACT_CHECKS)
                .map(peer -> RaftIds.name(peer.getKey()))
                .sorted()
                .toList();
        SelfDiagnosis next = SelfDiagnosis.of(cluster, noContactChecks, oneWay);
        long now = System.nanoTime();
        loggedAt.values().removeIf(at -> now - at > LOG_INTERVAL.toNanos());
        next.faults().forEach((fault, text) -> {
            if (loggedAt.putIfAbsent(fault, now) == null) {
                LOG.warn("member {}: {}", RaftIds.name(raft.id()), text);
            }
        });
        diagnosis = next;
        StoreException refusal = next.refusal(true);
        if (refusal != null && next.bypassed()) {
            member.applied().failAll(refusal);
        }
    }

    /** The diagnosis at this moment. A member may have recovered since the last check, and must then not send clients away. */
    private SelfDiagnosis rediagnose() {
        return SelfDiagnosis.of(comparedWith(exchange.reports()), noContactChecks, List.of());
    }

    private ClusterHealth comparedWith(List<HealthReport> others) {
        return new ClusterHealth(report(), others, Quorum.of(raft.division().getRaftConf()));
    }

    private HealthReport report() {
        RaftServer.Division division = raft.division();
        long applied = member.applied().index();
        HealthReport.Builder report = disk().report()
                .setMember(raft.id())
                .setTerm(division.getInfo().getCurrentTerm())
                .setLeader(Objects.toString(leader(), ""))
                .setSyncedIndex(division.getRaftLog().getFlushIndex())
                .setAppliedIndex(applied)
                .setChecksBehind((int) appliedElsewhere.stream()
                        .filter(index -> index > applied)
                        .count())
                .setDiskShort(member.space().isNearlyFull())
                .setResigned(failover.hasResigned());
        exchange.peers().forEach((id, peer) -> {
            if (peer.responds()) {
                report.putRoundTripMs(id, peer.shortestRoundTripMillis());
            }
        });
        report.setClientLoad(heartbeats.load(report.getTerm(), report.getLeader()));
        return report.setReady(!report.getLeader().isEmpty() && member.ready().getAsBoolean())
                .build();
    }

    private boolean replicates(String id) {
        LogAppender appender = member.appenders().of(RaftPeerId.valueOf(id));
        return appender != null
                && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < 2 * PERIOD.toMillis();
    }

    private DiskLatency disk() {
        return Objects.requireNonNull(disk, "the monitor has not started");
    }

    /** Records another member's report, and returns this member's. */
    public HealthReport exchange(HealthReport caller) {
        exchange.received(caller);
        return report();
    }

    /** The leader that this member hears from, which may be itself; null if there is none. */
    public @Nullable RaftPeerId leader() {
        return knownLeader.id();
    }

    /** This member's contact with the leader at this moment. */
    public LeaderContact leaderContact() {
        return new LeaderContact(knownLeader.id() != null, knownLeader.sinceContact());
    }

    /** Whether the comparison with the other members allows this member to be ready. */
    public boolean keepsUp() {
        return !diagnosis.unready();
    }

    /** Whether the cluster makes progress without this member, so that its subscribers should move. */
    public boolean isLeftBehind() {
        return diagnosis.leftBehind() && rediagnose().leftBehind();
    }

    /** Whether this member's disk is stalled while the cluster commits without it. */
    public boolean isBypassed() {
        return diagnosis.bypassed();
    }

    /** An index that is known to be committed. Ratis' own commit index never exceeds what this member has synced. */
    public long committedElsewhere() {
        return appliedElsewhere.get(0);
    }

    /** The messages for {@code store status}. */
    public List<String> problems() {
        return Stream.concat(diagnosis.faults().values().stream(), Stream.ofNullable(heartbeats.problem()))
                .toList();
    }

    /** The judge of whether heartbeats are served in time. */
    public HeartbeatTrouble heartbeats() {
        return heartbeats;
    }

    /**
     * Starts a request, unless it would only time out here. It then fails at once, so that the client has time to try another member.
     *
     * @param needsDisk whether the request waits for this member to apply entries
     */
    public <T> CompletableFuture<T> admit(boolean needsDisk, Supplier<CompletableFuture<T>> request) {
        StoreException refusal = refusal(needsDisk);
        return refusal == null ? request.get() : CompletableFuture.failedFuture(refusal);
    }

    /** Like {@link #admit}, for a keepalive. A refusal counts as a delay of this member. */
    public <T> CompletableFuture<T> admitKeepAlive(Supplier<CompletableFuture<T>> request) {
        StoreException refusal = refusal(false);
        if (refusal == null) {
            return request.get();
        }
        heartbeats.noteCutOff();
        return CompletableFuture.failedFuture(refusal);
    }

    private @Nullable StoreException refusal(boolean needsDisk) {
        return diagnosis.refusal(needsDisk) == null ? null : rediagnose().refusal(needsDisk);
    }

    /**
     * Completes with the next leader, other than this member, that another member reports. A former leader with a hung
     * disk cannot store the new term, and so never learns of its successor from Raft.
     */
    public CompletableFuture<String> reportedLeader() {
        return reportedLeader;
    }

    /** The faults and measurements, for probes and metrics. */
    public ReplicaHealth health() {
        Map<String, Duration> roundTrips = new TreeMap<>();
        exchange.peers().forEach((id, peer) -> {
            if (peer.responds()) {
                roundTrips.put(RaftIds.name(id), peer.lastRoundTrip());
            }
        });
        return new ReplicaHealth(diagnosis.faults(), disk().histogram(), roundTrips, followerLag());
    }

    private Map<String, Long> followerLag() {
        RaftServer.Division division = raft.division();
        Map<String, Long> lag = new TreeMap<>();
        if (division.getInfo().isLeader()) {
            long committed = division.getRaftLog().getLastCommittedIndex();
            for (LogAppender appender : member.appenders().of(division.getRaftConf())) {
                FollowerInfo follower = appender.getFollower();
                long confirmed = Math.max(follower.getMatchIndex(), follower.getCommitIndex());
                lag.put(RaftIds.name(follower.getId()), Math.max(0, committed - confirmed));
            }
        }
        return lag;
    }
}
