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
 * Refuses Raft requests that are addressed to another member. An address may have passed to a node with another data
 * directory. An old disk that is started in place of its successor must neither vote nor acknowledge entries for that
 * successor. Ratis 3.3.1 checks only the group id.
 *
 * <p>It also refuses the requests of another history, and refuses to vote while this member has an empty data directory
 * and so cannot know what it has lost.
 */
public final class RecipientCheck implements ServerInterceptor {
    /** Whether this member has an empty log, and other members may hold entries that it has lost. */
    private final BooleanSupplier mayHaveLostEntries;

    private final RaftPeerId self;
    private final ByteString id;
    private final FounderGuard founderGuard = new FounderGuard();
    private final ByteString group;
    private final OwnFounding founding;
    private final FoundingStamps stamps;
    private final LostEntriesCheck lostEntries;

    public RecipientCheck(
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
        RaftRpcRequestProto request = request(message);
        if (request == null) {
            return null;
        }
        if (!request.getRaftGroupId().getId().equals(group)) {
            // Another cluster that still knows this address says nothing about this one.
            return "member " + self + " belongs to another cluster";
        }
        FoundingId sender = stamps.read(request);
        boolean fromLeader =
                message instanceof AppendEntriesRequestProto || message instanceof InstallSnapshotRequestProto;
        if (message instanceof AppendEntriesRequestProto append
                && founding.awaitsRestoredLeader()
                && lostEntries.isShownBy(append)) {
            founding.wasMemberOf(sender);
        }
        String foreign = founding.raftRefusal(request, sender, fromLeader);
        if (foreign != null) {
            return "member " + self + " " + foreign;
        }
        String refusal = refusalWithinHistory(request, sender, message);
        if (refusal == null && fromLeader) {
            founding.followLeader(sender);
        }
        if (refusal == null && message instanceof AppendEntriesRequestProto append) {
            lostEntries.inspect(append);
        }
        return refusal;
    }

    private @Nullable String refusalWithinHistory(RaftRpcRequestProto request, FoundingId sender, Object message) {
        if (!request.getReplyId().equals(id)) {

            return "this is member " + self + " (expected: "
                    + request.getReplyId().toStringUtf8() + ")";
        }

        String undecided = founderGuard.refusal(request, sender, message);
        if (undecided != null) {
            return undecided;
        }
        if (message instanceof RequestVoteRequestProto vote && lostEntries.lacksLostEntries(vote)) {
            return "member " + self + " has lost committed entries that the candidate lacks too";
        }
        // Two members with empty logs may found a cluster. But a candidate with a log must get its votes from members
        // that still have theirs. Ratis 3.3.1 would count this vote while the candidate knows no commit index, as after
        // each start (LeaderElection.waitForResults). The exception is the log of a cluster that is still forming.
        return message instanceof RequestVoteRequestProto vote
                        && vote.getCandidateLastEntry().getTerm() > 0
                        && mayHaveLostEntries.getAsBoolean()
                        && !sender.isForming()
                        && !founderGuard.isFromFirstElection(vote)
                ? "member " + self
                        + " has an empty data directory, and does not vote until a leader has sent it the log"
                : null;
    }

    /** The header that all requests between members have; null for a client's request. */
    private static @Nullable RaftRpcRequestProto request(Object message) {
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
