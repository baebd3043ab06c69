package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.ratis.RatisInternals;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Marks each follower as caught up in Ratis once it is in the configuration, as a learner or a voter.
 *
 * <p>Ratis 3.3.1 treats a learner as still receiving its initial state ("bootstrapping") for the rest of the leader's
 * term, even after its promotion ({@code LeaderStateImpl.checkStaging} checks whether it is already a voter). The
 * acknowledgements of such a voter commit nothing while another member is being added. If that new member is
 * unreachable, replication to the voter stops too ({@code ConfigurationStagingState.fail}). A cluster that grew from
 * one member, as after a restore, then accepts no writes.
 */
public final class CaughtUpMembers {
    private final Supplier<RaftServer.Division> division;
    private final Appenders appenders;

    public CaughtUpMembers(Supplier<RaftServer.Division> division, Appenders appenders) {
        this.division = division;
        this.appenders = appenders;
    }

    /** Checks all followers. One thread calls this periodically on the leader. */
    public void check() {
        // A node that is still being added is not in the configuration yet.
        for (LogAppender appender : appenders.of(division.get().getRaftConf())) {
            FollowerInfo follower = appender.getFollower();
            if (appender.getLeaderState().isFollowerBootstrapping(follower)) {
                Object _ = RatisInternals.call(follower, "catchUp");
            }
        }
    }
}
