package dev.store.raft.consensus.founding;

import dev.store.raft.FoundingId;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a Raft request of another member reaches Ratis, which in 3.3.1 checks only the group id. {@link #rules} lists every reason
 * for a refusal.
 */
public final class RaftAdmission implements ServerInterceptor {
    /** Whether this member has an empty log, and other members may hold entries that it has lost. */
    private final BooleanSupplier mayHaveLostEntries;

    private final RaftPeerId self;
    private final ByteString id;
    private final FounderGuard founderGuard = new FounderGuard();
    private final ByteString group;
    private final OwnFounding founding;
    private final FoundingStamps stamps;
    private final LostEntriesCheck lostEntries;

    /** A request, with the founding id of its sender. */
    private record Request(RaftRpcRequestProto header, FoundingId sender, Object message) {
        boolean isFromLeader() {
            return message instanceof AppendEntriesRequestProto || message instanceof InstallSnapshotRequestProto;
        }
    }

    private interface Rule {
        @Nullable
        String refusal(Request request);
    }

    /** The first rule that refuses a request decides. A rule may learn from a request only if the rules above it have admitted that. */
    private final List<Rule> rules = List.of(
            this::ofAnotherCluster,
            this::ofAnotherHistory,
            this::forAnotherMember,
            this::duringFounding,
            this::voteWithoutLostEntries,
            this::voteWithoutLog);

    public RaftAdmission(
            RaftPeerId self,
            RaftGroupId group,
            BooleanSupplier mayHaveLostEntries,
            OwnFounding founding,
            LostEntriesCheck lostEntries) {
        this.group = group.toByteString();
        this.founding = founding;
        this.lostEntries = lostEntries;
        this.stamps = new FoundingStamps(
                founding, vote -> founderGuard.mayCampaign(vote) && !lostEntries.lacksLostEntries(vote));
        this.mayHaveLostEntries = mayHaveLostEntries;
        this.self = self;
        this.id = self.toByteString();
    }

    public OwnFounding founding() {
        return founding;
    }

    /** The counterpart of this check for outgoing requests. */
    public FoundingStamps stamps() {
        return stamps;
    }

    /** What the requests of other members have shown to be wrong. */
    public List<String> problems() {
        return Stream.concat(founding.problems().stream(), lostEntries.problems().stream())
                .toList();
    }

    public FounderGuard founderGuard() {
        return founderGuard;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                String refusal = refused ? null : refusal(message);
                if (refusal != null) {
                    refused = true;
                    call.close(Status.FAILED_PRECONDITION.withDescription(refusal), new Metadata());
                } else if (!refused) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Returns why a message must be refused; null if it may be handled. */
    @Nullable
    public String refusal(Object message) {
        RaftRpcRequestProto header = header(message);
        if (header == null) {
            return null;
        }
        Request request = new Request(header, stamps.read(header), message);
        for (Rule rule : rules) {
            String refusal = rule.refusal(request);
            if (refusal != null) {
                return refusal;
            }
        }
        if (request.isFromLeader()) {
            founding.followLeader(request.sender);
        }
        if (message instanceof AppendEntriesRequestProto append) {
            lostEntries.inspect(append);
        }
        return null;
    }

    /** Another cluster that still knows this address says nothing about this one. */
    private @Nullable String ofAnotherCluster(Request request) {
        return request.header.getRaftGroupId().getId().equals(group)
                ? null
                : "member " + self + " belongs to another cluster";
    }

    /** The cluster was founded twice, or this member was restored and the sender was not. */
    private @Nullable String ofAnotherHistory(Request request) {
        if (request.message instanceof AppendEntriesRequestProto append
                && founding.awaitsRestoredLeader()
                && lostEntries.isShownBy(append)) {
            founding.wasMemberOf(request.sender);
        }
        String foreign = founding.raftRefusal(request.header, request.sender, request.isFromLeader());
        return foreign == null ? null : "member " + self + " " + foreign;
    }

    /** An address may have passed to another data directory. An old disk must neither vote nor acknowledge entries for its successor. */
    private @Nullable String forAnotherMember(Request request) {
        ByteString recipient = request.header.getReplyId();
        return recipient.equals(id) ? null : "this is member " + self + " (expected: " + recipient.toStringUtf8() + ")";
    }

    /** This node does not know yet whether it founds a cluster or has lost its disk. */
    private @Nullable String duringFounding(Request request) {
        return founderGuard.refusal(request.header, request.sender, request.message);
    }

    /** This member runs on an older copy of its disk, so its log no longer shows what a candidate must have. */
    private @Nullable String voteWithoutLostEntries(Request request) {
        return request.message instanceof RequestVoteRequestProto vote && lostEntries.lacksLostEntries(vote)
                ? "member " + self + " has lost committed entries that the candidate lacks too"
                : null;
    }

    /**
     * Two members with empty logs may found a cluster. But a candidate with a log must get its votes from members that still have theirs. Ratis 3.3.1
     * would count this vote while the candidate knows no commit index, as after each start (LeaderElection.waitForResults). The exception is the log of
     * a cluster that is still forming.
     */
    private @Nullable String voteWithoutLog(Request request) {
        return request.message instanceof RequestVoteRequestProto vote
                        && vote.getCandidateLastEntry().getTerm() > 0
                        && mayHaveLostEntries.getAsBoolean()
                        && !request.sender.isForming()
                        && !founderGuard.isFromFirstElection(vote)
                ? "member " + self
                        + " has an empty data directory, and does not vote until a leader has sent it the log"
                : null;
    }

    /** The header that all requests between members have; null for a client's request. */
    private static @Nullable RaftRpcRequestProto header(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            case ReadIndexRequestProto read -> read.getServerRequest();
            default -> null;
        };
    }
}
