package dev.store.raft.consensus;

import dev.store.raft.FollowerStatus;
import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.membership.Membership;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the changes of leader that no operator has asked for: at shutdown, and when the leader is unfit. */
final class LeaderHandover {

    /** The longest time that a transfer may delay a shutdown. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);

    private final String name;
    private final Leadership leadership;
    private final Membership membership;
    private final RaftObserver observer;
    private final Executor blocking;
    private final AtomicBoolean handedOver = new AtomicBoolean();

    /** @param blocking runs calls that wait for Ratis' locks */
    LeaderHandover(
            String name, Leadership leadership, Membership membership, RaftObserver observer, Executor blocking) {
        this.name = name;
        this.leadership = leadership;
        this.membership = membership;
        this.observer = observer;
        this.blocking = blocking;
    }

    /** Starts a transfer of leadership. If it fails, the successor starts an election. */
    void transfer(String successor) {
        blocking.execute(() -> {
            var _ = membership.transfer(successor).whenComplete((leader, failure) -> {
                if (failure != null) {
                    logFailure(ReplicaException.describe(failure));
                }
            });
        });
    }

    /** Starts an election, if this member still follows the leader of a term. */
    void campaign(long term) {
        blocking.execute(() -> {
            FollowerStatus own = observer.own();
            if (own.term() == term && !own.leader().isEmpty()) {
                observer.campaign(own);
            }
        });
    }

    /**
     * Transfers leadership, so that the other members need not wait for an election timeout. It is tried only once,
     * because a second attempt after a failure would only repeat the wait.
     */
    void beforeShutdown(Duration timeout) {
        if (!leadership.leading() || !membership.hasOtherVoters() || !handedOver.compareAndSet(false, true)) {
            return;
        }
        long longestMs = Math.min(timeout.toMillis(), TIMEOUT.toMillis());
        try {
            String leader = membership.transfer("").get(longestMs, TimeUnit.MILLISECONDS);
            LOG.info("leadership transferred: member={} leader={}", name, leader);
        } catch (ExecutionException | TimeoutException e) {
            logFailure(
                    e instanceof TimeoutException
                            ? "timed out after " + longestMs + " ms"
                            : ReplicaException.describe(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void logFailure(String reason) {
        LOG.warn("leadership transfer failed: member={} reason=\"{}\"", name, reason);
    }
}
