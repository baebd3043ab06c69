package dev.store.raft.consensus.transport;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Blocks Raft messages while a node with an empty data directory does not know whether it is founding a cluster or has
 * lost its disk.
 *
 * <p>While the guard is blocking ("closed"), it admits only the messages of a cluster's first election: vote requests
 * of candidates with an empty log. It stops blocking when the winner of such an election sends entries. That leader was
 * elected while this process was running, and only by members without a log, so an earlier data directory cannot have
 * acknowledged anything to it.
 *
 * <p>The winner can lose its leadership before its first entry reaches anyone. It is then the only member with a log,
 * and only it can be elected. Its next vote request therefore opens the guard too.
 */
public final class FounderGuard {
    private static final int MAX_CANDIDATES = 64;

    /** The latest term in which each candidate with an empty log asked for a vote. */
    private final Map<ByteString, Long> emptyCandidates = new HashMap<>();

    private volatile boolean closed;
    private ByteString group = ByteString.EMPTY;
    private boolean clusterExists;
    private boolean retired;

    /** Starts blocking messages. Called before the Raft port opens. */
    public synchronized void close(UUID groupId) {
        group = RaftGroupId.valueOf(groupId).toByteString();
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Stops blocking, because this node is a founding member. Has no effect after {@link #retire}. */
    public synchronized void open() {
        closed = retired;
    }

    /**
     * Blocks permanently, because this node must not act under its name.
     *
     * @return false if it has opened in the meantime
     */
    public synchronized boolean retire() {
        retired = closed;
        return retired;
    }

    /** Records that another member has a log. This node then no longer helps to elect a leader without one. */
    public synchronized void noteClusterExists() {
        clusterExists = true;
    }

    public synchronized boolean clusterExists() {
        return clusterExists;
    }

    /** Whether a candidate with an empty log has asked this process for a vote, so that the cluster may need this founder. */
    public synchronized boolean sawFirstElection() {
        return !emptyCandidates.isEmpty();
    }

    /** Whether a candidate's log ends in the term in which that candidate asked this process for a vote with an empty log. */
    synchronized boolean isFromFirstElection(RequestVoteRequestProto vote) {
        return emptyCandidates.getOrDefault(vote.getServerRequest().getRequestorId(), -1L)
                == vote.getCandidateLastEntry().getTerm();
    }

    /** Why a message from another member is refused; null if it is admitted. */
    @Nullable
    String refusal(RaftRpcRequestProto header, Object message) {
        return !closed || admits(header, message)
                ? null
                : "this node has an empty data directory and is checking whether it replaces a member";
    }

    private synchronized boolean admits(RaftRpcRequestProto header, Object message) {
        if (retired || !closed) {
            return !retired;
        }
        if (!header.getRaftGroupId().getId().equals(group)) {
            // Another cluster that still knows this address says nothing about this one.
            return false;
        }
        if (message instanceof RequestVoteRequestProto vote
                && vote.getCandidateLastEntry().getTerm() <= 0) {
            if (!vote.getPreVote() && emptyCandidates.size() < MAX_CANDIDATES) {
                emptyCandidates.put(header.getRequestorId(), vote.getCandidateTerm());
            }
            return !clusterExists;
        }
        if ((message instanceof AppendEntriesRequestProto append
                        && emptyCandidates.getOrDefault(header.getRequestorId(), -1L) == append.getLeaderTerm())
                || (message instanceof RequestVoteRequestProto vote && isFromFirstElection(vote))) {
            closed = false;
            return true;
        }
        clusterExists = true;
        return false;
    }
}
