package dev.store.raft.consensus.membership;

import dev.store.raft.FollowerStatus;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** What this member tells a node with an empty data directory, for that node's {@code FoundingDecision}. */
public final class FounderResponse {
    private static final int MAX_IDLE_TERMS = 64;

    private FounderResponse() {}

    public static FollowerStatus of(VoterStatus voters, RaftPort raft, Appenders appenders) {
        return voters.ownFollowerStatus()
                .withMayStartEmpty(mayStartEmpty(raft.division(), appenders))
                .withFounding(raft.admission().founding().id());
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
}
