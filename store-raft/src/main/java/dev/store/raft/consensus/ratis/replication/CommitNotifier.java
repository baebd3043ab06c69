package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.leadership.Leadership;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Sends the latest commit index to the followers that the leader replicates to over gRPC. Followers with a replication
 * link (Store's direct connection without gRPC) get the index over that link instead.
 *
 * <p>A follower learns the commit index from the leader's next request. While writes continue, that is the next entry.
 * After the last write, Ratis waits for the next heartbeat, up to half an election timeout later, and until then
 * watchers on a follower do not see the change. So the leader triggers heartbeats soon after it has applied an entry
 * that no other entry follows. Ratis may drop a triggered heartbeat, and a follower that is still writing the entry
 * learns nothing from one. Each follower is therefore retried until it reports the commit index.
 */
public final class CommitNotifier {
    /** The approximate round-trip time of a heartbeat. */
    private static final long FIRST_RETRY_MS = 2;

    /** The retry interval doubles, up to this multiple of the first. */
    private static final int MAX_BACKOFF_FACTOR = 16;

    private final Supplier<RaftServer.Division> division;
    private final Leadership leadership;
    private final Appenders appenders;
    private final ScheduledExecutorService timer;
    private final long unresponsiveAfterMs;
    /** The sequence number of the latest notification. Used only by the timer thread. */
    private long newest;

    public CommitNotifier(
            Supplier<RaftServer.Division> division,
            Leadership leadership,
            Appenders appenders,
            ScheduledExecutorService timer,
            Duration electionMax) {
        this.division = division;
        this.leadership = leadership;
        this.appenders = appenders;
        this.timer = timer;
        this.unresponsiveAfterMs = electionMax.toMillis();
    }

    /** Starts a notification, because no entry has followed the last applied one. Never blocks. */
    public void settled() {
        if (leadership.leading() && !appenders.allLinked()) {
            timer.execute(() -> {
                newest++;
                notifyFollowers(newest, FIRST_RETRY_MS);
            });
        }
    }

    /**
     * Reports that another member is waiting to apply the entry that was just committed. If a next entry exists, it
     * carries the commit index soonest.
     */
    public void wanted() {
        RaftLog log = division.get().getRaftLog();
        if (log.getNextIndex() - 1 <= log.getLastCommittedIndex()) {
            settled();
        }
    }

    private void notifyFollowers(long notification, long delayMs) {
        if (notification != newest || !leadership.leading()) {
            return;
        }
        RaftServer.Division raft = division.get();
        RaftLog log = raft.getRaftLog();
        long committed = log.getLastCommittedIndex();
        // Entries in flight may carry the commit index, but not if they were sent before the commit.
        boolean quiet = log.getNextIndex() - 1 <= committed;
        boolean allNotified = true;
        for (LogAppender appender : appenders.of(raft.getRaftConf())) {
            FollowerInfo follower = appender.getFollower();
            if (appender.isRunning()
                    && !LinkAppender.isLinked(appender)
                    && follower.getCommitIndex() < committed
                    && isResponsive(follower)) {
                allNotified = false;
                // A follower that lacks entries is sent those entries. A heartbeat in their place would delay them.
                if (quiet && follower.getMatchIndex() >= committed) {
                    appender.triggerHeartbeat();
                }
            }
        }
        if (!allNotified && !timer.isShutdown()) {
            long next = Math.min(2 * delayMs, MAX_BACKOFF_FACTOR * FIRST_RETRY_MS);
            var _ = timer.schedule(() -> notifyFollowers(notification, next), next, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Whether a follower responds. An unresponsive one gets only the regular heartbeats, because more requests would
     * pile up.
     */
    private boolean isResponsive(FollowerInfo follower) {
        return follower.getLastRpcResponseTime().elapsedTimeMs() < unresponsiveAfterMs;
    }
}
