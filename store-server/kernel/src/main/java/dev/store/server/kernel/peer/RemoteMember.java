package dev.store.server.kernel.peer;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.FoundingId;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.HealthReport;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.StateHashes;
import dev.store.raft.v1.TimeToLiveReply;
import dev.store.server.kernel.settings.PeerSettings;
import dev.store.server.peer.v1.FollowingRequest;
import dev.store.server.peer.v1.ForwardingGrpc;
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
import io.grpc.ManagedChannel;
import io.grpc.stub.AbstractStub;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The client for calls to one other member. Errors that the member reports are passed on unchanged. A connection error
 * becomes {@code UNREACHABLE} if the call certainly had no effect, and {@code OUTCOME_UNKNOWN} if it may have had one.
 */
final class RemoteMember implements MemberCalls {
    /** Membership changes wait for a learner to catch up, and transfers for an election. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);

    private final String endpoint;
    private final MemberGrpc.MemberFutureStub stub;
    private final PeerSettings timeouts;
    private final ClusterGuard guard;
    private final Forwarder writes;

    /** Reads have their own stream, with their own timeout, so that they do not queue behind commands. */
    private final Forwarder reads;

    private final Forwarder keepAlives;
    private final Connection forwarding;
    private volatile CompletableFuture<?> lastStanding = CompletableFuture.completedFuture(null);
    private final MemberGrpc.MemberFutureStub forwardingStub;

    /** A connection to the member, and an event loop of its group. */
    record Connection(ManagedChannel channel, EventLoop loop) {}

    /**
     * @param forwarding carries the reads and writes of clients, on the clients' event loops
     * @param control carries all other calls
     */
    RemoteMember(
            String endpoint, Connection forwarding, Connection control, ClusterGuard guard, PeerSettings timeouts) {
        this.endpoint = endpoint;
        this.timeouts = timeouts;
        this.guard = guard;
        this.forwarding = forwarding;
        this.stub = guarded(MemberGrpc.newFutureStub(control.channel));
        this.forwardingStub = guarded(MemberGrpc.newFutureStub(forwarding.channel));
        this.writes = forwarder(forwarding, timeouts.proposeTimeout(), ErrorCode.OUTCOME_UNKNOWN);
        this.reads = forwarder(forwarding, timeouts.readTimeout(), ErrorCode.UNREACHABLE);
        this.keepAlives = forwarder(control, timeouts.readTimeout(), ErrorCode.OUTCOME_UNKNOWN);
    }

    private <S extends AbstractStub<S>> S guarded(S plain) {
        return plain.withInterceptors(new DetachedContextInterceptor()).withCallCredentials(guard);
    }

    private Forwarder forwarder(Connection connection, Duration timeout, ErrorCode ifLost) {
        return new Forwarder(() -> new ForwardingStream(
                endpoint, guarded(ForwardingGrpc.newStub(connection.channel)), connection.loop, timeout, ifLost));
    }

    /** Closes the long-lived calls to this member. Requests in flight still get their results. */
    void close() {
        writes.close();
        reads.close();
        keepAlives.close();
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        CompletableFuture<Outcome> streamed =
                writes.trySend(Request.newBuilder().setCommand(command));
        return streamed != null
                ? streamed.thenApply(Outcome::getResult)
                : changing(
                        forwardingStub
                                .withDeadlineAfter(timeouts.proposeTimeout().toNanos(), TimeUnit.NANOSECONDS)
                                .propose(command),
                        Function.identity());
    }

    @Override
    public CompletableFuture<Long> readIndex(MemberTerm asker) {
        ReadIndexRequest request = ReadIndexRequest.newBuilder()
                .setMember(asker.member())
                .setTerm(asker.term())
                .build();
        CompletableFuture<Outcome> streamed = reads.trySend(Request.newBuilder().setReadIndex(request));
        return streamed != null
                ? streamed.thenApply(outcome -> outcome.getReadIndex().getIndex())
                : reading(within(timeouts.readTimeout()).readIndex(request), ReadIndexResponse::getIndex);
    }

    @Override
    public CompletableFuture<MemberTerm> currentTerm() {
        StandingRequest request = StandingRequest.getDefaultInstance();
        // A request that is repeated before its response has come must not wait behind clients too.
        CompletableFuture<Outcome> streamed =
                lastStanding.isDone() ? reads.trySend(Request.newBuilder().setStanding(request)) : null;
        if (streamed != null) {
            lastStanding = streamed;
        }
        return streamed != null
                ? streamed.thenApply(outcome -> toStanding(outcome.getStanding()))
                : reading(within(timeouts.readTimeout()).standing(request), RemoteMember::toStanding);
    }

    private static MemberTerm toStanding(StandingResponse response) {
        return new MemberTerm(response.getMember(), response.getTerm());
    }

    @Override
    public CompletableFuture<FollowerStatus> followerStatus() {
        return reading(
                within(timeouts.readTimeout()).following(FollowingRequest.getDefaultInstance()),
                response -> new FollowerStatus(
                        response.getMember(),
                        response.getTerm(),
                        response.getLeader(),
                        response.getSilentMs(),
                        response.getLastTerm(),
                        response.getLastIndex(),
                        response.getMayStartEmptyList(),
                        FoundingId.parse(response.getFoundingId())));
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        return keepAlive(KeepAliveRequest.newBuilder()
                .setNamespace(namespace)
                .addAllLeaseIds(leaseIds)
                .build());
    }

    private CompletableFuture<KeepAliveReply> keepAlive(KeepAliveRequest request) {
        return changing(within(timeouts.readTimeout()).keepAlive(request), Function.identity());
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(MemberTerm asker, String namespace, List<Long> leaseIds) {
        KeepAliveRequest request = KeepAliveRequest.newBuilder()
                .setNamespace(namespace)
                .addAllLeaseIds(leaseIds)
                .setAsker(
                        ReadIndexRequest.newBuilder().setMember(asker.member()).setTerm(asker.term()))
                .build();
        CompletableFuture<Outcome> streamed =
                keepAlives.trySend(Request.newBuilder().setKeepAlive(request));
        return streamed == null ? keepAlive(request) : streamed.thenApply(Outcome::getKeepAlive);
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        TimeToLiveRequest request = TimeToLiveRequest.newBuilder()
                .setNamespace(namespace)
                .setLeaseId(leaseId)
                .build();
        return reading(within(timeouts.readTimeout()).timeToLive(request), Function.identity());
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        CompletableFuture<Boolean> done = changing(within(CHANGE_TIMEOUT).changeMembership(change), response -> true);
        return done.thenAccept(ok -> {});
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        TransferLeadershipRequest request = TransferLeadershipRequest.newBuilder()
                .setName(name)
                .setAsker(asker)
                .build();
        return changing(within(CHANGE_TIMEOUT).transferLeadership(request), TransferLeadershipResponse::getLeader);
    }

    @Override
    public CompletableFuture<StatusResponse> status() {
        return reading(
                within(timeouts.statusTimeout()).status(StatusRequest.getDefaultInstance()), Function.identity());
    }

    @Override
    public CompletableFuture<StateHashes> stateHashes() {
        return reading(
                within(timeouts.statusTimeout()).stateHashes(StateHashesRequest.getDefaultInstance()),
                Function.identity());
    }

    @Override
    public CompletableFuture<HealthReport> exchangeHealth(HealthReport caller) {
        // Any member may be the next leader, and a failover should not have to connect first.
        forwarding.channel.getState(true);
        return reading(within(timeouts.readTimeout()).exchangeHealth(caller), Function.identity());
    }

    private MemberGrpc.MemberFutureStub within(Duration timeout) {
        return stub.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private <A, T> CompletableFuture<T> changing(ListenableFuture<A> call, Function<A, T> response) {
        return future(call, response, ErrorCode.OUTCOME_UNKNOWN);
    }

    private <A, T> CompletableFuture<T> reading(ListenableFuture<A> call, Function<A, T> response) {
        return future(call, response, ErrorCode.UNREACHABLE);
    }

    private <A, T> CompletableFuture<T> future(ListenableFuture<A> call, Function<A, T> response, ErrorCode ifLost) {
        CompletableFuture<T> future = new CompletableFuture<>();
        FutureCallback<A> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(@Nullable A result) {
                future.complete(response.apply(Objects.requireNonNull(result, "result")));
            }

            @Override
            public void onFailure(Throwable failure) {
                future.completeExceptionally(error(failure, ifLost));
            }
        };
        Futures.addCallback(call, callback, MoreExecutors.directExecutor());
        return future;
    }

    private StoreException error(Throwable failure, ErrorCode ifLost) {
        StoreException error = GrpcErrors.fromGrpc(failure);
        guard.noteFailure(error);
        boolean lost = switch (error.code()) {
            case CONNECTION_LOST, DEADLINE_EXCEEDED, CANCELED -> true;
            default -> false;
        };
        ErrorCode code = lost ? ifLost : error.code();
        String message = code == error.code() && code != ErrorCode.UNREACHABLE
                ? String.valueOf(error.getMessage())
                : "member at " + endpoint + ": " + error.getMessage();
        return new StoreException(code, message, Map.copyOf(error.details()), null);
    }
}
