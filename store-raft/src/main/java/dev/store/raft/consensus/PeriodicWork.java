package dev.store.raft.consensus;

import dev.store.raft.consensus.health.HeartbeatTrouble;
import dev.store.raft.consensus.leadership.LeaderFailureDetector;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.ratis.replication.CaughtUpMembers;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.v1.Command;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the checks that a replica needs several times a second: loss of leadership, lease expiry, proposal timeouts,
 * readiness and leader failure.
 */
final class PeriodicWork {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicWork.class);
    private static final long EVERY_MS = 50;

    /** The period of a member that keeps up and has no lease to attend to. A new lease needs no attention for at least 500 ms. */
    private static final Duration IDLE_PERIOD = Duration.ofMillis(250);

    private final Dependencies dependencies;
    /** Used only by the thread that monitors the leader. */
    private boolean watchFails;

    /**
     * The components to check.
     *
     * @param stillLeads whether Ratis still considers this member the leader of a term
     */
    record Dependencies(
            Leadership leadership,
            Predicate<Leadership.Term> stillLeads,
            LeaseKeeper leases,
            Proposer proposer,
            BooleanSupplier logNearLimit,
            CaughtUpMembers caughtUpMembers,
            ReplicaStatus status,
            LeaderFailureDetector failureDetector,
            HeartbeatTrouble heartbeats) {}

    PeriodicWork(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    void start(ReplicaThreads threads) {
        repeat(threads.timer(), EVERY_MS, this::tick);
        repeat(threads.leaderMonitor(), EVERY_MS, this::watchLeader);
    }

    /** Runs a task after a delay, and then again after the milliseconds that it returns, until the executor shuts down. */
    private static void repeat(ScheduledExecutorService executor, long delayMs, LongSupplier task) {
        var _ = executor.schedule(() -> repeat(executor, task.getAsLong(), task), delayMs, TimeUnit.MILLISECONDS);
    }

    /** Runs the frequent checks without blocking, and returns the milliseconds until the next run. */
    private long tick() {
        try {
            Leadership.Term term = dependencies.leadership().current();
            if (term != null && !dependencies.stillLeads().test(term)) {
                dependencies.leadership().lose();
            }
            if (dependencies.leadership().leading()) {
                dependencies.heartbeats().apply();
                dependencies.leases().due().forEach(this::proposeForLeases);
                dependencies.caughtUpMembers().check();
            }
            dependencies.proposer().expire();
            dependencies.proposer().saveEntries(dependencies.logNearLimit().getAsBoolean());
            if (dependencies.status().updateReadiness()
                    && !dependencies.leases().isDueWithin(IDLE_PERIOD)) {
                return IDLE_PERIOD.toMillis();
            }
        } catch (RuntimeException | Error e) {
            // Catch errors too. Otherwise the timer would stop repeating this task, and no lease would ever expire.
            LOG.error("periodic work failed", e);
        }
        return EVERY_MS;
    }

    private long watchLeader() {
        try {
            long quietMs = dependencies.failureDetector().check();
            watchFails = false;
            return Math.max(EVERY_MS, quietMs);
        } catch (RuntimeException | Error e) {
            // On a removed member this fails every time until the process exits.
            if (!watchFails) {
                watchFails = true;
                LOG.error(
                        "cannot monitor the leader; retrying, and suppressing this message until a check succeeds", e);
            }
            return EVERY_MS;
        }
    }

    private void proposeForLeases(Command command) {
        var _ = dependencies.proposer().propose(command).whenComplete((result, failure) -> {
            if (failure != null || result.hasFailure()) {
                dependencies.leases().failed(command);
            }
        });
    }
}
