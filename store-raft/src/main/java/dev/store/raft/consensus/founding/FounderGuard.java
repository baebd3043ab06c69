package dev.store.raft.consensus.founding;

import dev.store.raft.FoundingId;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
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
 * and only it can be elected. A candidate whose {@link FoundingId} shows that it has never seen a commit therefore counts
 * as one with an empty log. A winner of an older version sends no id, and is recognized by the term of its last entry.
 */
public final class FounderGuard {
    private static final int MAX_CANDIDATES = 64;

    /** The latest term in which each candidate with an empty log asked for a vote. */
    private final Map<ByteString, Long> emptyCandidates = new HashMap<>();

    private volatile boolean closed;

    /** Whether {@code cluster.founding} and the data directory allow a first election now. */
    private volatile boolean mayFound = true;

    private boolean clusterExists;
    private boolean retired;

    /** Starts blocking messages. Called before the Raft port opens. */
    public synchronized void close() {
        closed = true;
    }

    public void allowFounding(boolean allowed) {
        mayFound = allowed;
    }

    /** Whether this node may send a vote request. With an empty log, it would found a cluster if it won. */
    synchronized boolean mayCampaign(RequestVoteRequestProto vote) {
        return !hasEmptyLog(vote) || (mayFound && !clusterExists && !retired);
    }

    private static boolean hasEmptyLog(RequestVoteRequestProto vote) {
        return vote.getCandidateLastEntry().getTerm() <= 0;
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
    String refusal(RaftRpcRequestProto header, FoundingId sender, Object message) {
        if (!mayFound && message instanceof RequestVoteRequestProto vote && hasEmptyLog(vote)) {
            return "this node may not found a cluster now";
        }
        return !closed || admits(header, sender, message)
                ? null
                : "this node has an empty data directory and is checking whether it replaces a member";
    }

    private synchronized boolean admits(RaftRpcRequestProto header, FoundingId sender, Object message) {
        if (retired || !closed) {
            return !retired;
        }
        if (sender.isForming() && !mayFound) {
            return false;
        }
        return switch (evidence(header, sender, message)) {
            case FIRST_ELECTION -> {
                if (message instanceof RequestVoteRequestProto vote
                        && !vote.getPreVote()
                        && emptyCandidates.size() < MAX_CANDIDATES) {
                    emptyCandidates.put(header.getRequestorId(), vote.getCandidateTerm());
                }
                yield !clusterExists;
            }
            case FIRST_WINNER -> {
                closed = false;
                yield true;
            }
            case FORMING_CLUSTER -> {
                closed = clusterExists;
                yield !closed;
            }
            case EXISTING_CLUSTER -> {
                clusterExists = true;
                yield false;
            }
        };
    }

    /** What a message shows about the cluster. */
    private enum Evidence {
        /** A candidate that has never seen a commit asks for a vote. */
        FIRST_ELECTION,
        /** The sender has won an election in which it asked this process with an empty log. */
        FIRST_WINNER,
        /** The sender has committed nothing, and may have been elected with a vote from before a restart of this node. */
        FORMING_CLUSTER,
        /** The sender may hold entries that an earlier data directory of this node has acknowledged. */
        EXISTING_CLUSTER
    }

    private Evidence evidence(RaftRpcRequestProto header, FoundingId sender, Object message) {
        return switch (message) {
            case RequestVoteRequestProto vote when hasEmptyLog(vote) -> Evidence.FIRST_ELECTION;
            case RequestVoteRequestProto vote when isFromFirstElection(vote) -> Evidence.FIRST_WINNER;
            case RequestVoteRequestProto _ when sender.isForming() -> Evidence.FIRST_ELECTION;
            case AppendEntriesRequestProto append
            when emptyCandidates.getOrDefault(header.getRequestorId(), -1L) == append.getLeaderTerm() ->
                Evidence.FIRST_WINNER;
            default -> sender.isForming() ? Evidence.FORMING_CLUSTER : Evidence.EXISTING_CLUSTER;
        };
    }
}
