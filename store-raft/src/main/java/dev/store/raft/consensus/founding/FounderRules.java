package dev.store.raft.consensus.founding;

import dev.store.raft.FollowerStatus;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.membership.VoterStatus;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Decides whether a node with an empty data directory may use the id of a founding member (one of the cluster's initial
 * members). ADR 0018 gives the full reasoning.
 *
 * <p>Joining under a new id is always safe. Keeping the id is safe only if no vote or acknowledgement of an earlier
 * data directory of this member can still matter, which is the case in two situations:
 *
 * <ul>
 *   <li>No earlier leader has written anything, and the current leader has never received an acknowledgement from this
 *       member. The other members that confirm the current term must be so many that no majority can have elected a
 *       later leader.
 *   <li>The cluster has two voters. The other voter then has every committed entry.
 * </ul>
 */
public final class FounderRules {
    private static final int MAX_IDLE_TERMS = 64;

    private FounderRules() {}

    /** What the responses of the other members say about a node with an empty data directory. */
    enum Verdict {
        /** No member that responded has a log. */
        NO_CLUSTER_SEEN,
        /** The cluster exists, but too few members responded. */
        INCONCLUSIVE,
        /** The node may keep its id. */
        FOUNDER,
        /** The node must join under a new id. */
        REPLACEMENT
    }

    /** This member's response to a node with an empty data directory. */
    public static FollowerStatus response(VoterStatus voters, RaftPort raft, Appenders appenders) {
        return voters.ownFollowerStatus()
                .withMayStartEmpty(mayStartEmpty(raft.division(), appenders))
                .withFounding(raft.recipientCheck().founding().id());
    }

    /** The founding members that may, from this member's point of view, start with an empty data directory. */
    private static List<String> mayStartEmpty(RaftServer.Division division, Appenders appenders) {
        RaftConfiguration configuration = division.getRaftConf();
        RaftPeerId leader = division.getInfo().getLeaderId();
        // Without a leader, the current term is over too.
        boolean noEarlierWrites =
                noWritesBefore(division, division.getInfo().getCurrentTerm() + (leader == null ? 1 : 0));
        boolean twoVoters = configuration.getCurrentPeers().size() == 2
                && configuration.getPreviousPeers().isEmpty()
                && configuration.getPeer(division.getId()) != null;
        boolean leads = division.getId().equals(leader);
        return configuration.getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(division.getId()) && RaftIds.isName(id.toString()))
                .filter(id -> twoVoters
                        || (noEarlierWrites && (leads ? appenders.neverAcknowledged(id) : !id.equals(leader))))
                .map(RaftPeerId::toString)
                .toList();
    }

    /** Each leader starts its term with one no-op entry, so a write shows as a second entry of a term. */
    private static boolean noWritesBefore(RaftServer.Division division, long term) {
        long previousTerm = 0;
        for (int index = 0; index < MAX_IDLE_TERMS; index++) {
            TermIndex entry = division.getRaftLog().getTermIndex(index);
            if (entry == null) {
                // Either the start of the log was purged, or this is its end.
                return index > 0;
            }
            if (entry.getTerm() >= term) {
                return true;
            }
            if (entry.getTerm() == previousTerm) {
                return false;
            }
            previousTerm = entry.getTerm();
        }
        return false;
    }

    /**
     * Evaluates the responses.
     *
     * @param founders the number of founding members, including this one
     * @param all the responses of the other nodes, as far as they responded
     */
    static Verdict evaluate(String self, int founders, Collection<FollowerStatus> all) {
        // A cluster that is still forming has no data, and may need this founder for its first commit.
        List<FollowerStatus> responses =
                all.stream().filter(other -> !other.founding().isForming()).toList();
        List<FollowerStatus> withLog =
                responses.stream().filter(other -> other.lastIndex() >= 0).toList();
        if (withLog.stream().anyMatch(other -> !other.mayStartEmpty().contains(self))) {
            return Verdict.REPLACEMENT;
        }
        if (founders == 2 ? !withLog.isEmpty() : hasConfirmedLeader(founders, withLog)) {
            return Verdict.FOUNDER;
        }
        // A member has no log just after it has installed a snapshot, or was restored.
        return withLog.isEmpty()
                        && responses.stream()
                                .allMatch(other -> other.leader().isEmpty()
                                        && !other.founding().exists())
                ? Verdict.NO_CLUSTER_SEEN
                : Verdict.INCONCLUSIVE;
    }

    /** Only the leader knows what it has received, so its own response must be among the others. */
    private static boolean hasConfirmedLeader(int founders, List<FollowerStatus> responses) {
        // This many members, with the leader, intersect every majority even without the asking node.
        int needed = founders - founders / 2;
        return responses.stream()
                .anyMatch(leader -> 1
                                + responses.stream()
                                        .filter(other -> other.term() == leader.term()
                                                && other.leader().equals(leader.member()))
                                        .count()
                        >= needed);
    }
}
