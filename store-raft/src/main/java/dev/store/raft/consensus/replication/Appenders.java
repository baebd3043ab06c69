package dev.store.raft.consensus.replication;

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

/** The newest appender for each follower. */
public final class Appenders {
    private final Map<RaftPeerId, LogAppender> byFollower = new ConcurrentHashMap<>();
    private final Set<RaftPeerId> acknowledgedEarlier = ConcurrentHashMap.newKeySet();

    /** An appender was made; it replaces an earlier one for the same follower. */
    void started(LogAppender appender) {
        LogAppender earlier = byFollower.get(appender.getFollowerId());
        // A restarted appender forgets the follower's match index.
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

    /** The appender for a follower, if this member leads or once led; it may have stopped. */
    public @Nullable LogAppender of(RaftPeerId follower) {
        return byFollower.get(follower);
    }

    /** The appenders for the members of a configuration, learners too, as far as there are any. */
    public List<LogAppender> of(RaftConfiguration configuration) {
        return Stream.concat(
                        configuration.getCurrentPeers().stream(),
                        configuration.getCurrentPeers(RaftPeerRole.LISTENER).stream())
                .map(member -> byFollower.get(member.getId()))
                .filter(Objects::nonNull)
                .toList();
    }
}
