package dev.store.raft.consensus.ratis.replication;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * A registry of the latest log appender for each follower. An appender is the leader's replication loop for one
 * follower.
 */
public final class Appenders {
    private final Map<RaftPeerId, LogAppender> byFollower = new ConcurrentHashMap<>();
    private final Set<RaftPeerId> acknowledgedEarlier = ConcurrentHashMap.newKeySet();

    /** Registers a new appender, which replaces any earlier one for the same follower. */
    void started(LogAppender appender) {
        LogAppender earlier = byFollower.get(appender.getFollowerId());
        // A restarted appender loses the follower's match index.
        if (earlier != null && earlier.getFollower().getMatchIndex() >= 0) {
            acknowledgedEarlier.add(appender.getFollowerId());
        }
        byFollower.put(appender.getFollowerId(), appender);
    }

    /** Whether it is certain that a follower has never acknowledged an entry to this process. */
    public boolean neverAcknowledged(RaftPeerId follower) {
        LogAppender appender = byFollower.get(follower);
        return appender != null
                && appender.getFollower().getMatchIndex() < 0
                && !acknowledgedEarlier.contains(follower);
    }

    /** Whether every running appender sends over a replication link, and so announces each commit by itself. */
    public boolean allLinked() {
        for (LogAppender appender : byFollower.values()) {
            if (!LinkAppender.isLinked(appender) && appender.isRunning()) {
                return false;
            }
        }
        return true;
    }

    /** The appender for a follower, if this member is or was the leader. It may have stopped. */
    public @Nullable LogAppender of(RaftPeerId follower) {
        return byFollower.get(follower);
    }

    /** The existing appenders for the voters and learners of a configuration. */
    public List<LogAppender> of(RaftConfiguration configuration) {
        return Stream.concat(
                        configuration.getCurrentPeers().stream(),
                        configuration.getCurrentPeers(RaftPeerRole.LISTENER).stream())
                .map(member -> byFollower.get(member.getId()))
                .filter(Objects::nonNull)
                .toList();
    }
}
