package dev.store.server.kernel.peer;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.HealthReport;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.StateHashes;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.server.kernel.grpc.UnaryResponses;
import dev.store.server.peer.v1.ChangeMembershipResponse;
import dev.store.server.peer.v1.FollowingRequest;
import dev.store.server.peer.v1.FollowingResponse;
import dev.store.server.peer.v1.KeepAliveRequest;
import dev.store.server.peer.v1.MemberGrpc;
import dev.store.server.peer.v1.Outcome;
import dev.store.server.peer.v1.ReadIndexRequest;
import dev.store.server.peer.v1.ReadIndexResponse;
import dev.store.server.peer.v1.Request;
import dev.store.server.peer.v1.StandingRequest;
import dev.store.server.peer.v1.StandingResponse;
import dev.store.server.peer.v1.StateHashesRequest;
import dev.store.server.peer.v1.TimeToLiveRequest;
import dev.store.server.peer.v1.TransferLeadershipRequest;
import dev.store.server.peer.v1.TransferLeadershipResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The server side of the gRPC calls between members. */
public final class MemberService extends MemberGrpc.MemberImplBase {
    private final MemberCalls calls;
    private final UnaryOperator<StatusResponse> completeStatus;

    /**
     * Creates the service.
     *
     * @param completeStatus adds process-level information to a status response
     */
    public MemberService(MemberCalls calls, UnaryOperator<StatusResponse> completeStatus) {
        this.calls = calls;
        this.completeStatus = completeStatus;
    }

    @Override
    public void propose(Command request, StreamObserver<CommandResult> call) {
        UnaryResponses.respond(call, () -> calls.propose(request));
    }

    @Override
    public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> call) {
        UnaryResponses.respond(call, () -> readIndex(request));
    }

    private CompletableFuture<ReadIndexResponse> readIndex(ReadIndexRequest request) {
        return calls.readIndex(new MemberTerm(request.getMember(), request.getTerm()))
                .thenApply(
                        index -> ReadIndexResponse.newBuilder().setIndex(index).build());
    }

    @Override
    public void standing(StandingRequest request, StreamObserver<StandingResponse> call) {
        UnaryResponses.respond(call, this::standing);
    }

    private CompletableFuture<StandingResponse> standing() {
        return calls.currentTerm()
                .thenApply(standing -> StandingResponse.newBuilder()
                        .setMember(standing.member())
                        .setTerm(standing.term())
                        .build());
    }

    /** Serves a request from a {@link ForwardingService} as its unary method would. */
    public CompletableFuture<Outcome.Builder> serve(Request request) {
        Outcome.Builder outcome = Outcome.newBuilder();
        return switch (request.getKindCase()) {
            case COMMAND -> calls.propose(request.getCommand()).thenApply(outcome::setResult);
            case READ_INDEX -> readIndex(request.getReadIndex()).thenApply(outcome::setReadIndex);
            case STANDING -> standing().thenApply(outcome::setStanding);
            case KEEP_ALIVE -> keepAlive(request.getKeepAlive()).thenApply(outcome::setKeepAlive);
            case KIND_NOT_SET ->
                CompletableFuture.failedFuture(new StoreException(
                        ErrorCode.UNIMPLEMENTED, "this member does not know the kind of the request"));
        };
    }

    @Override
    public void following(FollowingRequest request, StreamObserver<FollowingResponse> call) {
        UnaryResponses.respond(
                call,
                () -> calls.followerStatus()
                        .thenApply(following -> FollowingResponse.newBuilder()
                                .setMember(following.member())
                                .setTerm(following.term())
                                .setLeader(following.leader())
                                .setSilentMs(following.sinceHeartbeatMs())
                                .setLastTerm(following.lastTerm())
                                .setLastIndex(following.lastIndex())
                                .addAllMayStartEmpty(following.mayStartEmpty())
                                .setFoundingId(following.founding().toString())
                                .build()));
    }

    @Override
    public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveReply> call) {
        UnaryResponses.respond(call, () -> keepAlive(request));
    }

    private CompletableFuture<KeepAliveReply> keepAlive(KeepAliveRequest request) {
        MemberTerm asker = new MemberTerm(
                request.getAsker().getMember(), request.getAsker().getTerm());
        return request.hasAsker()
                ? calls.keepAlive(asker, request.getNamespace(), request.getLeaseIdsList())
                : calls.keepAlive(request.getNamespace(), request.getLeaseIdsList());
    }

    @Override
    public void timeToLive(TimeToLiveRequest request, StreamObserver<TimeToLiveReply> call) {
        UnaryResponses.respond(call, () -> calls.timeToLive(request.getNamespace(), request.getLeaseId()));
    }

    @Override
    public void changeMembership(MembershipChange request, StreamObserver<ChangeMembershipResponse> call) {
        UnaryResponses.respond(
                call,
                () -> calls.changeMembership(request).thenApply(done -> ChangeMembershipResponse.getDefaultInstance()));
    }

    @Override
    public void transferLeadership(TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> call) {
        UnaryResponses.respond(
                call,
                () -> calls.transferLeadership(request.getAsker(), request.getName())
                        .thenApply(leader -> TransferLeadershipResponse.newBuilder()
                                .setLeader(leader)
                                .build()));
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> call) {
        // Members expect the Raft peer id in the field where clients get the member name.
        UnaryResponses.respond(
                call,
                () -> calls.status()
                        .thenCombine(
                                calls.currentTerm(),
                                (status, standing) -> completeStatus.apply(status).toBuilder()
                                        .setName(standing.member())
                                        .build()));
    }

    @Override
    public void stateHashes(StateHashesRequest request, StreamObserver<StateHashes> call) {
        UnaryResponses.respond(call, calls::stateHashes);
    }

    @Override
    public void exchangeHealth(HealthReport request, StreamObserver<HealthReport> call) {
        UnaryResponses.respond(call, () -> calls.exchangeHealth(request));
    }
}
