package dev.store.raft.consensus.health;

import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.lease.ExpiryPause;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides from the members' health reports whether Store keeps heartbeats from being served, so that the leader must pause expiry (ADR 0038).
 *
 * <p>A delay of connected clients' heartbeats always counts. A backlog of new connections, or a refusal, is something that one
 * client can cause. It therefore counts only during a <em>recovery</em>, which no client can start: the time after the leader has changed or a
 * member has left, while the cluster has a fleet. Quotas and denied permissions never count.
 */
public final class HeartbeatTrouble {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatTrouble.class);

    /** A recovery ends after this many health checks without trouble. Clients notice a silent member within that time. */
    static final int QUIET_CHECKS = 20;

    /** A recovery also ends after this many health checks in all. */
    static final int RECOVERY_CHECKS = 120;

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
    private volatile @Nullable String trouble;
    private volatile ExpiryPause pause = ExpiryPause.NONE;
    private volatile @Nullable String problem;
    private volatile HealthReport previous = HealthReport.getDefaultInstance();
    private List<String> reporters = List.of();
    private long ledTerm;
    private long recoveryUntilCheck;
    private long quietAtCheck;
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
        var unused = call.whenComplete((reply, failure) -> calls.remove(token));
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
        detectRecovery(own, others);
        previous = own;
        boolean recovers = check < Math.min(recoveryUntilCheck, quietAtCheck);
        trouble = Stream.concat(Stream.of(own), others.stream())
                .filter(report -> isUnder(report, own.getTerm(), own.getMember()))
                .filter(report -> report.getClientLoad() == ClientLoad.CLIENT_LOAD_DELAYED
                        || (recovers && report.getClientLoad() == ClientLoad.CLIENT_LOAD_BACKLOG))
                .map(HeartbeatTrouble::describe)
                .findFirst()
                .orElse(null);
        if (recovers && trouble != null) {
            quietAtCheck = check + QUIET_CHECKS;
        }
        apply();
        report(pause.cause());
    }

    private void detectRecovery(HealthReport own, List<HealthReport> others) {
        List<String> present = others.stream().map(HealthReport::getMember).toList();
        boolean elected = own.getReady() && own.getLeader().equals(own.getMember()) && own.getTerm() != ledTerm;
        // A member that shuts down refuses calls for several seconds while it still sends reports.
        boolean lost = !present.containsAll(reporters)
                || !own.getRoundTripMsMap()
                        .keySet()
                        .containsAll(previous.getRoundTripMsMap().keySet());
        if ((elected || lost) && leases.size() >= LeaseKeeper.FLEET_LEASES) {
            recoveryUntilCheck = checks + RECOVERY_CHECKS;
            quietAtCheck = checks + QUIET_CHECKS;
            if (!elected) {
                leases.memberLost();
            }
        }
        ledTerm = elected ? own.getTerm() : ledTerm;
        reporters = present;
    }

    private static String describe(HealthReport report) {
        return "member \"" + RaftIds.name(report.getMember()) + "\" "
                + (report.getClientLoad() == ClientLoad.CLIENT_LOAD_DELAYED
                        ? "delays heartbeats"
                        : "has a backlog of reconnecting clients");
    }

    private void report(@Nullable String cause) {
        pausedChecks = cause == null ? 0 : pausedChecks + 1;
        String next =
                pausedChecks < REPORTED_AFTER_CHECKS ? null : "expiry of leases and instances is paused: " + cause;
        if (next != null && problem == null) {
            LOG.warn("{}", next);
        } else if (next == null && problem != null) {
            // A member that has lost its leadership times no leases, but still has the followers' last reports.
            boolean atLimit = trouble != null && leases.size() > 0;
            LOG.info("expiry resumed{}", atLimit ? ", because the pause reached its limit: " + trouble : "");
        }
        problem = next;
    }

    /** Passes the decision to the lease keeper. The replica's timer calls it several times a second. */
    public void apply() {
        pause = leases.pauseFor(trouble);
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
