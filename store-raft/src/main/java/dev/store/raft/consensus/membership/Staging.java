package dev.store.raft.consensus.membership;

import dev.store.raft.consensus.ratis.RatisInternals;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.CaughtUpMembers;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * The phase of a membership change in which the leader sends its state to a new member. The configuration is not changed
 * until the new member has caught up, so this phase can be aborted at any time.
 *
 * <p>Ratis 3.3.1 refuses all other membership changes and leadership transfers during this phase, and offers no call to
 * abort it. It checks its own timeout only when the new member acknowledges an entry or the leader is idle ({@code
 * LeaderStateImpl.EventProcessor}), so a leader with steady writes waits forever for a node that has died.
 */
final class Staging {
    /** Long enough to install a large snapshot, during which a node responds but acknowledges no entries. */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(10);

    private final RaftPort raft;
    private final Appenders appenders;
    private final RaftPeer joiner;
    private final boolean replacement;

    private volatile @Nullable String cancelReason;

    // Used only by isStuck, whose calls do not overlap.
    private long matchIndex = -1;
    private long progressAtNanos = System.nanoTime();

    Staging(RaftPort raft, Appenders appenders, RaftPeer joiner, boolean replacement) {
        this.raft = raft;
        this.appenders = appenders;
        this.joiner = joiner;
        this.replacement = replacement;
    }

    RaftPeer joiner() {
        return joiner;
    }

    /** Whether the leader started this change on its own, and starts it again after an abort. */
    boolean isReplacement() {
        return replacement;
    }

    /** Why the change was canceled; null if it was not. */
    @Nullable
    String cancelReason() {
        return cancelReason;
    }

    /** Whether the new member has stopped responding, or responds without catching up. */
    boolean isStuck(Duration responseTimeout) {
        LogAppender appender = appenders.of(joiner.getId());
        if (appender == null || !appender.isRunning()) {
            return true;
        }
        FollowerInfo follower = appender.getFollower();
        long timeoutMs = responseTimeout.toMillis();
        // An appender sends no heartbeats while it sends a snapshot.
        boolean receivesSnapshot = follower.getLastHeartbeatSendTime().elapsedTimeMs() > timeoutMs;
        if (receivesSnapshot || follower.getMatchIndex() != matchIndex) {
            matchIndex = follower.getMatchIndex();
            progressAtNanos = System.nanoTime();
        }
        return follower.getLastRpcResponseTime().elapsedTimeMs() > timeoutMs
                || System.nanoTime() - progressAtNanos > PROGRESS_TIMEOUT.toNanos();
    }

    /**
     * Makes the change fail as Ratis' own timeout does. Has no effect once the new member has caught up.
     *
     * @param reason why the change is canceled; null for a timeout
     * @return whether the change was aborted
     */
    boolean abort(@Nullable String reason) {
        RaftServer.Division division = raft.division();
        // Ratis guards the staging state with the monitor of the division.
        synchronized (division) {
            Optional<?> leader =
                    (Optional<?>) RatisInternals.call(RatisInternals.call(division, "getRole"), "getLeaderState");
            Object state = leader.map(found -> RatisInternals.read(found, found.getClass(), "stagingState"))
                    .orElse(null);
            if (state == null || !((Map<?, ?>) newMembers(state)).containsKey(joiner.getId())) {
                return false;
            }
            cancelReason = reason;
            // The abort stops replication to every follower that does not count as caught up.
            new CaughtUpMembers(raft::division, appenders).check();
            RatisInternals.callWithConstant(state, "fail", "NOPROGRESS");
            return true;
        }
    }

    private Object newMembers(Object state) {
        String field = joiner.getStartupRole() == RaftPeerRole.LISTENER ? "newListeners" : "newPeers";
        return RatisInternals.read(state, state.getClass(), field);
    }
}
