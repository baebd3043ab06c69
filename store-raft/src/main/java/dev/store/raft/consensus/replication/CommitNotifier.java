package dev.store.raft.consensus.replication;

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
 * Tells the followers that have no replication link that the newest entry is committed.
 *
 * <p>A follower learns the commit index from the next request of the leader. While writes keep coming that is the next
 * entry; after the last one Ratis leaves it to the heartbeat, up to half an election timeout later, and until then
 * whoever watches on a follower does not see the change. Here the leader has heartbeats sent soon after it has applied
 * an entry and nothing has followed it. Ratis may swallow a heartbeat that was asked for, and a follower that is still
 * writing the entry learns nothing from one; so each is looked after until it has said that it knows.
 */
public final class CommitNotifier {
    /** An answer to a heartbeat takes about this long. */
    private static final long PATIENCE_MS = 2;

    /** Each look comes after twice the time of the one before, up to so many times the first. */
    private static final int MOST_PATIENCE = 16;

    private final Supplier<RaftServer.Division> division;
    private final Leadership leadership;
    private final Appenders appenders;
    private final ScheduledExecutorService timer;
    private final long silentAfterMs;
    /** The newest piece of news; only the timer's thread uses it. */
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
        this.silentAfterMs = electionMax.toMillis();
    }

    /** Nothing has followed the last entry that was applied here; never blocks. */
    public void settled() {
        if (leadership.leading() && !appenders.allLinked()) {
            timer.execute(() -> {
                newest++;
                spread(newest, PATIENCE_MS);
            });
        }
    }

    /** Another member waits to apply what was committed just now. The next entry, if there is one, tells it soonest. */
    public void wanted() {
        RaftLog log = division.get().getRaftLog();
        if (log.getNextIndex() - 1 <= log.getLastCommittedIndex()) {
            settled();
        }
    }

    private void spread(long news, long patienceMs) {
        if (news != newest || !leadership.leading()) {
            return;
        }
        RaftServer.Division raft = division.get();
        RaftLog log = raft.getRaftLog();
        long committed = log.getLastCommittedIndex();
        // Entries under way may bring the news; or they were sent before the commit, and do not.
        boolean quiet = log.getNextIndex() - 1 <= committed;
        boolean told = true;
        for (LogAppender appender : appenders.of(raft.getRaftConf())) {
            FollowerInfo follower = appender.getFollower();
            if (appender.isRunning()
                    && !LinkAppender.isLinked(appender)
                    && follower.getCommitIndex() < committed
                    && answers(follower)) {
                told = false;
                // To one that lacks entries these are sent; a heartbeat in their place would keep them from it.
                if (quiet && follower.getMatchIndex() >= committed) {
                    appender.triggerHeartbeat();
                }
            }
        }
        if (!told && !timer.isShutdown()) {
            long next = Math.min(2 * patienceMs, MOST_PATIENCE * PATIENCE_MS);
            var unused = timer.schedule(() -> spread(news, next), next, TimeUnit.MILLISECONDS);
        }
    }

    /** One that does not answer is left to the ordinary heartbeats: requests would only pile up. */
    private boolean answers(FollowerInfo follower) {
        return follower.getLastRpcResponseTime().elapsedTimeMs() < silentAfterMs;
    }
}
