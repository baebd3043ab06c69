package dev.store.raft.consensus.health;

import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.membership.OwnMembership;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader that a member is in contact with. A voter drops its leader when it starts an election. A learner starts none, and Ratis
 * keeps its leader's id forever, so this class applies the election timeout to learners.
 */
final class KnownLeader {
    private static final Logger LOG = LoggerFactory.getLogger(KnownLeader.class);

    private final Supplier<RaftServer.Division> division;

    /** The result of the last check. It keeps {@link #id} cheap while there is contact. */
    private volatile boolean lost;

    /** The last contact that was seen. Ratis discards its own record when the member starts an election. */
    private volatile long contactNanos = System.nanoTime();

    KnownLeader(Supplier<RaftServer.Division> division) {
        this.division = division;
    }

    /** The leader's Raft id; null if there is none, or if it is unresponsive. */
    @Nullable
    RaftPeerId id() {
        return lost && isOverdue() ? null : division.get().getInfo().getLeaderId();
    }

    /** The time since this member last heard from a leader, or since its start; zero on the leader. */
    Duration sinceContact() {
        DivisionInfo info = division.get().getInfo();
        long now = System.nanoTime();
        long seen = contactNanos;
        if (info.isLeader()) {
            seen = now;
        } else if (info.getLeaderId() != null) {
            ServerRpcProto leader = info.getRoleInfoProto().getFollowerInfo().getLeaderInfo();
            seen = leader.hasId() ? now - TimeUnit.MILLISECONDS.toNanos(leader.getLastRpcElapsedTimeMs()) : seen;
        }
        contactNanos = seen;
        return Duration.ofNanos(Math.max(0, now - seen));
    }

    /** Checks for contact. One thread calls this periodically. */
    void check() {
        var _ = sinceContact();
        boolean overdue = isOverdue();
        if (overdue && !lost) {
            LOG.warn(
                    "learner {} receives nothing from a leader, and is not ready until it does",
                    RaftIds.name(division.get().getId()));
        }
        lost = overdue;
    }

    private boolean isOverdue() {
        RaftServer.Division raft = division.get();
        if (!raft.getInfo().isListener() || raft.getInfo().getLeaderId() == null) {
            return false;
        }
        FollowerInfoProto contact = raft.getInfo().getRoleInfoProto().getFollowerInfo();
        if (!contact.getLeaderInfo().hasId()) {
            // The leader is not in the configuration: it has removed itself, or this node is still joining.
            return OwnMembership.isAdmitted(raft);
        }
        return contact.getOutstandingOp() == 0
                && contact.getLeaderInfo().getLastRpcElapsedTimeMs()
                        > raft.properties().maxRpcTimeoutMs();
    }
}
