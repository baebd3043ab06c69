package dev.store.raft.consensus;

import dev.store.raft.FollowerStatus;
import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.leadership.LeaderFailureDetector;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.consensus.membership.VoterStatus;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.ratis.transport.PortProbe;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the {@link LeaderFailureDetector} access to Ratis: it reads follower status and starts elections. */
final class RaftObserver implements LeaderFailureDetector.Observer {
    private static final Logger LOG = LoggerFactory.getLogger(RaftObserver.class);

    private final RaftPort raft;
    private final VoterStatus voters;

    RaftObserver(RaftPort raft, VoterStatus voters) {
        this.raft = raft;
        this.voters = voters;
    }

    @Override
    public FollowerStatus own() {
        return voters.ownFollowerStatus();
    }

    @Override
    public Quorum quorum() {
        return Quorum.of(raft.division().getRaftConf());
    }

    @Override
    public CompletableFuture<FollowerStatus> following(String member) {
        return voters.followerStatus(member);
    }

    /** Whether a member's Raft port refuses connections, which means that its process has exited. */
    boolean refusesConnections(String member) {
        RaftPeer peer = raft.division().getRaftConf().getPeer(RaftPeerId.valueOf(member));
        if (peer == null || peer.getAddress() == null) {
            return false;
        }
        return PortProbe.refuses(raft.endpoints().of(peer).raft());
    }

    /**
     * Starts an election with the request that a leader sends to transfer leadership (TimeoutNow). No other request
     * makes Ratis start an election before its own timeout. Ratis checks under its lock that this member follows that
     * leader in that term.
     */
    @Override
    public boolean campaign(FollowerStatus own) {
        RaftServer.Division division = raft.division();
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(own.leader()).toByteString())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(division.getGroup().getGroupId().toByteString())))
                .setLeaderLastEntry(
                        TermIndexProto.newBuilder().setTerm(own.lastTerm()).setIndex(own.lastIndex()))
                .build();
        try {
            return raft.server().startLeaderElection(request).getServerReply().getSuccess();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot start an election: member={} reason=\"{}\"", own.member(), ReplicaException.describe(e));
            return false;
        }
    }
}
