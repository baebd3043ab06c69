package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.ReplicaOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.leader.FollowerInfo;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the responses that this member expects from its peers, and reconnects to unresponsive peers (see
 * {@link UnresponsivePeers}). A leader has two connections to each follower, one for entries and one for heartbeats,
 * and each can fail independently. A member without a leader expects votes from all peers.
 */
public final class PeerMonitor {
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(5);

    private final RaftPort raft;
    private final Appenders appenders;
    private final UnresponsivePeers unresponsive;

    /** What a member is expected to deliver next. */
    private enum Expected {
        VOTE,
        HEARTBEAT_REPLY,
        ACKNOWLEDGEMENT
    }

    /** An expected response, and a value that changes when it arrives. */
    private record Progress(Expected expected, Object position) {}

    public PeerMonitor(RaftPort raft, Appenders appenders, ReplicaOptions.Timings timings) {
        this.raft = raft;
        this.appenders = appenders;
        Duration timeout = timings.electionMax().compareTo(MIN_TIMEOUT) > 0 ? timings.electionMax() : MIN_TIMEOUT;
        this.unresponsive = new UnresponsivePeers(timeout, System::nanoTime, raft.routes()::reconnect);
    }

    /** Checks all members; called about twice a second, by one thread. */
    public void check() {
        Set<RaftPeerId> awaited = new HashSet<>();
        for (RaftPeer member : raft.members()) {
            RaftPeerId id = member.getId();
            Progress progress = id.equals(raft.self()) ? null : progress(id);
            if (progress != null) {
                awaited.add(id);
                unresponsive.expecting(id, progress);
            }
        }
        unresponsive.retain(awaited);
    }

    /** Null if nothing is expected of the member. */
    private @Nullable Progress progress(RaftPeerId member) {
        DivisionInfo self = raft.division().getInfo();
        if (self.getLeaderId() == null) {
            return self.isListener() ? null : new Progress(Expected.VOTE, 0);
        }
        // A snapshot transfer has its own longer timeout, and reconnects when it expires.
        if (!(appenders.of(member) instanceof SnapshotAppender appender)
                || !appender.isRunning()
                || appender.isSendingSnapshot()) {
            return null;
        }
        FollowerInfo follower = appender.getFollower();
        long confirmed = Math.max(follower.getMatchIndex(), follower.getCommitIndex());
        return confirmed < raft.division().getRaftLog().getNextIndex() - 1
                ? new Progress(Expected.ACKNOWLEDGEMENT, confirmed)
                : new Progress(Expected.HEARTBEAT_REPLY, follower.getLastRpcResponseTime());
    }
}
