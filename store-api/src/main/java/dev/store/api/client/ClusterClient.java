package dev.store.api.client;

import dev.store.api.v1.AddLearnerRequest;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MemberChangeResponse;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.MembersResponse;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.PromoteRequest;
import dev.store.api.v1.RemoveRequest;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.api.v1.TransferLeadershipResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lists the members of the cluster, changes membership and transfers leadership. A change with an unknown outcome is
 * not retried; check {@link #members()} before you repeat it.
 */
public final class ClusterClient {
    private final CallScope scope;

    ClusterClient(CallScope scope) {
        this.scope = scope;
    }

    /**
     * Returns a view with this timeout per call, including retries: more than 0, at most 5 minutes. The default is 5 s.
     */
    public ClusterClient timeout(Duration timeout) {
        return new ClusterClient(scope.with(scope.settings.withTimeout(timeout)));
    }

    /** Lists the members with their state. Each member has 2 s to report its state. */
    public CompletableFuture<MemberList> members() {
        return new RetryingCall<MembersRequest, MembersResponse, MemberList>(
                scope, ClusterGrpc.getMembersMethod(), RetryPolicy.READ) {
            @Override
            MembersRequest request(@Nullable OperationId operation) {
                return MembersRequest.getDefaultInstance();
            }

            @Override
            MemberList toResult(MembersResponse response) {
                return MemberList.of(response.getHeader(), response.getMembersList());
            }
        }.start();
    }

    /**
     * Adds a learner, which receives the log and serves reads and watches but does not vote.
     *
     * @param name name of the new member, unique in the cluster
     * @param clientEndpoint {@code host:port} for clients
     * @param raftEndpoint {@code host:port} for other members
     */
    public CompletableFuture<MemberList> addLearner(String name, String clientEndpoint, String raftEndpoint) {
        return change(
                ClusterGrpc.getAddLearnerMethod(),
                AddLearnerRequest.newBuilder()
                        .setName(name)
                        .setClientEndpoint(clientEndpoint)
                        .setRaftEndpoint(raftEndpoint)
                        .build());
    }

    /** Promotes a learner to a voter. */
    public CompletableFuture<MemberList> promote(String name) {
        return change(
                ClusterGrpc.getPromoteMethod(),
                PromoteRequest.newBuilder().setName(name).build());
    }

    /** Removes a member. */
    public CompletableFuture<MemberList> remove(String name) {
        return change(
                ClusterGrpc.getRemoveMethod(),
                RemoveRequest.newBuilder().setName(name).build());
    }

    /** Transfers leadership to the voter with this name. An empty name lets the leader choose. */
    public CompletableFuture<LeadershipTransfer> transferLeadership(String name) {
        return new RetryingCall<TransferLeadershipRequest, TransferLeadershipResponse, LeadershipTransfer>(
                scope, ClusterGrpc.getTransferLeadershipMethod(), RetryPolicy.ONCE) {
            @Override
            TransferLeadershipRequest request(@Nullable OperationId operation) {
                return TransferLeadershipRequest.newBuilder().setName(name).build();
            }

            @Override
            LeadershipTransfer toResult(TransferLeadershipResponse response) {
                return new LeadershipTransfer(Header.of(response.getHeader()), response.getLeader());
            }
        }.start();
    }

    /** Fetches the member list, and replaces this client's endpoints with the members' client endpoints. */
    public CompletableFuture<List<String>> refreshEndpoints() {
        return members().thenApply(list -> {
            List<String> addresses = new ArrayList<>();
            for (MemberList.Item member : list.members()) {
                if (!member.clientEndpoint().isEmpty()) {
                    addresses.add(member.clientEndpoint());
                }
            }
            if (!addresses.isEmpty()) {
                scope.context.endpoints().replace(EndpointParser.parse(String.join(",", addresses)));
            }
            return scope.context.endpoints().addresses();
        });
    }

    private <Q> CompletableFuture<MemberList> change(MethodDescriptor<Q, MemberChangeResponse> method, Q request) {
        return new RetryingCall<Q, MemberChangeResponse, MemberList>(scope, method, RetryPolicy.ONCE) {
            @Override
            Q request(@Nullable OperationId operation) {
                return request;
            }

            @Override
            MemberList toResult(MemberChangeResponse response) {
                return MemberList.of(response.getHeader(), response.getMembersList());
            }
        }.start();
    }
}
