package dev.store.raft.consensus;

import dev.store.raft.consensus.leadership.LeaderFailureDetector;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.replication.CaughtUpMembers;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.v1.Command;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a replica must look at several times a second: whether it still leads, what falls due, and how its leader is. */
final class PeriodicWork {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicWork.class);
    private static final long EVERY_MS = 50;

    /** The period of a member that keeps up and has no lease to attend to. A new lease needs no attention for at least 500 ms. */
    private static final Duration IDLE_PERIOD = Duration.ofMillis(250);

    private final Parts parts;
    /** Only the thread that watches the leader uses it. */
    private boolean watchFails;

    /**
     * What is looked at.
     *
     * @param stillLeads whether Ratis still has this member as the leader of a term
     */
    record Parts(
            Leadership leadership,
            Predicate<Leadership.Term> stillLeads,
            LeaseKeeper leases,
            Proposer proposer,
            CaughtUpMembers caughtUpMembers,
            Status status,
            LeaderFailureDetector failureDetector) {}

    PeriodicWork(Parts parts) {
        this.parts = parts;
    }

    void start(ReplicaThreads threads) {
        repeat(threads.timer(), EVERY_MS, this::tick);
        repeat(threads.watching(), EVERY_MS, this::watchLeader);
    }

    /** Runs a task after a delay, and then again after the milliseconds that it returns, until the executor shuts down. */
    private static void repeat(ScheduledExecutorService executor, long delayMs, LongSupplier task) {
        var unused = executor.schedule(() -> repeat(executor, task.getAsLong(), task), delayMs, TimeUnit.MILLISECONDS);
    }

    /** What must be looked at often; never blocks. */
    private long tick() {
        try {
            Leadership.Term term = parts.leadership().current();
            if (term != null && !parts.stillLeads().test(term)) {
                parts.leadership().lose();
            }
            if (parts.leadership().leading()) {
                parts.leases().due().forEach(this::proposeForLeases);
                parts.caughtUpMembers().look();
            }
            parts.proposer().expire();
            if (parts.status().look() && !parts.leases().isDueWithin(IDLE_PERIOD)) {
                return IDLE_PERIOD.toMillis();
            }
        } catch (RuntimeException | Error e) {
            // After an error too: the timer would drop the job, and no lease would end any more.
            LOG.error("periodic work failed", e);
        }
        return EVERY_MS;
    }

    private long watchLeader() {
        try {
            long quietMs = parts.failureDetector().look();
            watchFails = false;
            return Math.max(EVERY_MS, quietMs);
        } catch (RuntimeException | Error e) {
            // A member that was removed fails each time until its process ends.
            if (!watchFails) {
                watchFails = true;
                LOG.error("the leader cannot be watched; tried again, and not told again until it works", e);
            }
            return EVERY_MS;
        }
    }

    private void proposeForLeases(Command command) {
        var unused = parts.proposer().propose(command).whenComplete((result, failure) -> {
            if (failure != null || result.hasFailure()) {
                parts.leases().failed(command);
            }
        });
    }
}
