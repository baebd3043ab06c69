package dev.store.raft.consensus.leadership;

import dev.store.raft.ReplicaOptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.TimeDuration;

/**
 * Sets the first election timeout of a starting member, and how long it then waits for votes.
 *
 * <p>There is no leader when all members start together, so the first election may begin early. But Ratis 3.3.1 also
 * uses the first election timeout as the timeout for the votes. The first RPCs between newly started processes take
 * longer than that. A candidate that abandons them and retries in a new term prevents itself and the others from being
 * elected.
 */
public final class ElectionTimeouts {
    private static final Duration SOON_MIN = Duration.ofMillis(150);
    private static final Duration SOON_MAX = Duration.ofMillis(500);

    private final Duration min;
    private final Duration max;

    public ElectionTimeouts(ReplicaOptions.Timings timings) {
        this.min = timings.electionMin();
        this.max = timings.electionMax();
    }

    /** Sets the properties with which the Raft server is created. */
    public RaftProperties atStart(RaftProperties properties) {
        first(properties, shorter(SOON_MIN, min), shorter(SOON_MAX, max));
        // A follower that oversleeps its election timeout by more than this threshold waits for another timeout,
        // because it may have been paused itself (FollowerState.runImpl). Ratis' default of 300 ms is soon exceeded on
        // a machine short of CPU.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, millis(min));
        return properties;
    }

    /**
     * Restores the normal timeouts once the server runs and its first election is scheduled, so that it waits the usual
     * time for votes.
     */
    public void started(RaftProperties properties) {
        first(properties, min, max);
    }

    private static void first(RaftProperties properties, Duration min, Duration max) {
        Rpc.setFirstElectionTimeoutMin(properties, millis(min));
        Rpc.setFirstElectionTimeoutMax(properties, millis(max));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static TimeDuration millis(Duration time) {
        return TimeDuration.valueOf(time.toMillis(), TimeUnit.MILLISECONDS);
    }
}
