package dev.store.raft.consensus.health;

import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.lease.ExpiryPause;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.HealthReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures whether this member delays keepalives, and passes the trouble in all members' health reports to the lease keeper (ADR 0038). */
public final class HeartbeatTrouble {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatTrouble.class);

    /** A shorter pause is only counted in the metrics. */
    private static final int REPORTED_AFTER_CHECKS = 3;

    /** A refusal is reported for this many checks, which covers the time until the client tries again. */
    static final int REFUSAL_CHECKS = 5;

    private final LeaseKeeper leases;

    /** This member's keepalive calls in flight, each with the check after which it was sent. */
    private final Map<Object, Long> calls = new ConcurrentHashMap<>();

    private volatile ClientLoad portLoad = ClientLoad.CLIENT_LOAD_UNSPECIFIED;

    private volatile long refusesUntilCheck;

    // Written only by the replica's timer.
    private volatile long checks;
    private volatile long leaderSinceCheck;
    private volatile Map<String, ClientLoad> trouble = Map.of();
    private volatile ExpiryPause pause = ExpiryPause.NONE;
    private volatile @Nullable String problem;
    private volatile HealthReport previous = HealthReport.getDefaultInstance();
    private Set<String> previousReporters = Set.of();
    private int pausedChecks;

    HeartbeatTrouble(LeaseKeeper leases) {
        this.leases = leases;
    }

    /** Records how well this member's ports keep up. */
    public void setPortLoad(ClientLoad load) {
        portLoad = load;
    }

    /** Observes a keepalive call to the leader, and returns it. */
    public <T> CompletableFuture<T> observe(CompletableFuture<T> call) {
        Object token = new Object();
        calls.put(token, checks);
        var _ = call.whenComplete((reply, failure) -> calls.remove(token));
        return call;
    }

    /** Records that this member has refused a keepalive because it is cut off from the leader. No client can cause that. */
    void noteCutOff() {
        refusesUntilCheck = checks + REFUSAL_CHECKS;
    }

    /** The load for this member's report. The wait for an election is no delay, because no TTL runs without a leader. */
    ClientLoad load(long term, String leader) {
        boolean stuck = isUnder(previous, term, leader)
                && calls.values().stream().anyMatch(sent -> checks - Math.max(sent, leaderSinceCheck) >= 2);
        return stuck || checks < refusesUntilCheck ? ClientLoad.CLIENT_LOAD_DELAYED : portLoad;
    }

    private static boolean isUnder(HealthReport report, long term, String leader) {
        return report.getTerm() == term && report.getLeader().equals(leader);
    }

    /** Evaluates the reports of one health check. */
    void check(HealthReport own, List<HealthReport> others) {
        long check = checks + 1;
        checks = check;
        if (!isUnder(previous, own.getTerm(), own.getLeader())) {
            leaderSinceCheck = check;
        }
        // A member that shuts down refuses calls while it still sends reports.
        Set<String> reporters = others.stream().map(HealthReport::getMember).collect(Collectors.toSet());
        Set<String> lost = new HashSet<>(previousReporters);
        lost.removeAll(reporters);
        previous.getRoundTripMsMap().keySet().stream()
                .filter(id -> !own.containsRoundTripMs(id))
                .forEach(lost::add);
        lost.forEach(id -> leases.memberLost(RaftIds.name(id)));
        previousReporters = reporters;
        previous = own;
        Map<String, ClientLoad> troubled = new TreeMap<>();
        Stream.concat(Stream.of(own), others.stream())
                .filter(report -> report.getTerm() == own.getTerm()
                        && report.getClientLoad() != ClientLoad.CLIENT_LOAD_UNSPECIFIED)
                .forEach(report -> troubled.put(RaftIds.name(report.getMember()), report.getClientLoad()));
        trouble = troubled;
        apply();
        report(pause.cause());
    }

    private void report(@Nullable String cause) {
        pausedChecks = cause == null ? 0 : pausedChecks + 1;
        String next =
                pausedChecks < REPORTED_AFTER_CHECKS ? null : "expiry of leases and instances is paused: " + cause;
        if (next != null && problem == null) {
            LOG.warn("{}", next);
        } else if (next == null && problem != null) {
            LOG.info("expiry resumed");
        }
        problem = next;
    }

    /** Passes the trouble to the lease keeper. The replica's timer calls it several times a second. */
    public void apply() {
        pause = leases.observe(trouble);
    }

    /** How far the oldest lease is past its TTL. */
    public Duration overdue() {
        return leases.overdue();
    }

    /** The pause that is in effect. */
    public ExpiryPause pause() {
        return pause;
    }

    /** The message for {@code store status}; null if there is none. */
    @Nullable
    String problem() {
        return problem;
    }
}
