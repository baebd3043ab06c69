package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberClients;
import dev.store.raft.MemberTerm;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** Reads the current term and the follower status of this member and of other members. */
public final class VoterStatus {
    private final Supplier<RaftServer.Division> division;
    private final MemberClients members;

    public VoterStatus(Supplier<RaftServer.Division> division, MemberClients members) {
        this.division = division;
        this.members = members;
    }

    /** This member's current term. */
    public MemberTerm ownTerm() {
        RaftServer.Division raft = division.get();
        return new MemberTerm(raft.getId().toString(), raft.getInfo().getCurrentTerm());
    }

    /** This member's follower status. */
    public FollowerStatus ownFollowerStatus() {
        RaftServer.Division raft = division.get();
        String member = raft.getId().toString();
        long term = raft.getInfo().getCurrentTerm();
        TermIndex last = raft.getRaftLog().getLastEntryTermIndex();
        FollowerInfoProto info = raft.getInfo().getRoleInfoProto().getFollowerInfo();
        RaftPeerId leader = raft.getInfo().getLeaderId();
        boolean follows = raft.getInfo().isFollower() && leader != null && !leader.equals(raft.getId());
        boolean silent = follows && info.getOutstandingOp() == 0;
        return new FollowerStatus(
                member,
                term,
                follows ? leader.toString() : "",
                silent ? info.getLeaderInfo().getLastRpcElapsedTimeMs() : 0,
                last == null ? 0 : last.getTerm(),
                last == null ? -1 : last.getIndex());
    }

    /**
     * Another member's term, sampled after the call. The future fails with {@link StoreException}; the method never
     * throws.
     */
    public CompletableFuture<MemberTerm> currentTerm(String name) {
        return query(name, MemberCalls::currentTerm);
    }

    /** Another member's follower status, sampled after the call. It fails like {@link #currentTerm}. */
    public CompletableFuture<FollowerStatus> followerStatus(String name) {
        return query(name, MemberCalls::followerStatus);
    }

    private <T> CompletableFuture<T> query(String name, Function<MemberCalls, CompletableFuture<T>> call) {
        RaftPeer peer = division.get().getRaftConf().getPeer(RaftPeerId.valueOf(name));
        if (peer == null || peer.getClientAddress() == null) {
            return CompletableFuture.failedFuture(
                    new StoreException(ErrorCode.UNREACHABLE, "no address of member \"" + name + "\" is known"));
        }
        try {
            return call.apply(members.at(peer.getClientAddress()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
