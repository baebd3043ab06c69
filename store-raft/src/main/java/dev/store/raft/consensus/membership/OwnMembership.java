package dev.store.raft.consensus.membership;

import dev.store.raft.consensus.ratis.RatisInternals;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Inspects this node's role in its own copy of the Raft configuration. */
public final class OwnMembership {
    private OwnMembership() {}

    /** Whether this node is a member, as opposed to a node that is still being added or is replacing a member. */
    public static boolean isAdmitted(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        // A joining node starts with a configuration in which it is the only learner and there are no voters.
        return !configuration.getCurrentPeers().isEmpty()
                && isIn(division, configuration, false)
                && (configuration.getPreviousPeers().isEmpty() || isIn(division, configuration, true));
    }

    private static boolean isIn(RaftServer.Division division, RaftConfiguration configuration, boolean previous) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> (previous ? configuration.getPreviousPeers(role) : configuration.getCurrentPeers(role))
                        .stream())
                .anyMatch(peer -> peer.getId().equals(division.getId()));
    }

    /**
     * Gives a learner its role back. Ratis 3.3.1 starts a node that was restarted while it was being added as a
     * follower (RaftServerImpl.start), and never makes it a listener again. It would start an election, and the leader
     * would shut it down.
     */
    static void restoreLearnerRole(RaftServer.Division division) {
        if (isLearnerWithFollowerRole(division)) {
            synchronized (division) {
                if (isLearnerWithFollowerRole(division)) {
                    RatisInternals.callWithConstant(
                            RatisInternals.call(division, "getRole"), "transitionRole", "LISTENER");
                }
            }
        }
    }

    private static boolean isLearnerWithFollowerRole(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        return division.getInfo().isFollower()
                && configuration.getPreviousPeers().isEmpty()
                && configuration.getPeer(division.getId(), RaftPeerRole.LISTENER) != null;
    }
}
