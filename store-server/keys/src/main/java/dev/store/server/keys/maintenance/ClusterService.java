package dev.store.server.keys.maintenance;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AddLearnerRequest;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.MemberChangeResponse;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.MembersResponse;
import dev.store.api.v1.PromoteRequest;
import dev.store.api.v1.RemoveRequest;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.api.v1.TransferLeadershipResponse;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.read.CallDeadline;
import dev.store.server.kernel.settings.Endpoint;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;

/** The {@code store.v1.Cluster} service: lists, adds, promotes and removes members, and transfers leadership. */
public final class ClusterService implements BindableService {
    private final Replica replica;
    private final MemberStatusCollector statusCollector;
    private final ResponseHeaders headers;

    public ClusterService(Replica replica, MemberStatusCollector statusCollector, ResponseHeaders headers) {
        this.replica = replica;
        this.statusCollector = statusCollector;
        this.headers = headers;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ClusterGrpc.getServiceDescriptor(), Caller.STORE, WorkClass.ADMINISTRATION)
                .unary(ClusterGrpc.getMembersMethod(), MethodPermission.anyPermission(), this::members)
                .unary(
                        ClusterGrpc.getAddLearnerMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        this::addLearner)
                .unary(
                        ClusterGrpc.getPromoteMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        this::promote)
                .unary(
                        ClusterGrpc.getRemoveMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        this::remove)
                .unary(
                        ClusterGrpc.getTransferLeadershipMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_MANAGE),
                        this::transferLeadership)
                .bound();
    }

    private CompletableFuture<MembersResponse> members(Caller caller, MembersRequest request) {
        return statusCollector
                .members()
                .thenApply(members -> MembersResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllMembers(members)
                        .build());
    }

    private CompletableFuture<MemberChangeResponse> addLearner(Caller caller, AddLearnerRequest request) {
        Requests.name("name", request.getName());
        endpoint("client_endpoint", request.getClientEndpoint());
        endpoint("raft_endpoint", request.getRaftEndpoint());
        return change(
                caller,
                MembershipChange.newBuilder()
                        .setAddLearner(AddLearnerChange.newBuilder()
                                .setName(request.getName())
                                .setClientEndpoint(request.getClientEndpoint())
                                .setRaftEndpoint(request.getRaftEndpoint())));
    }

    private CompletableFuture<MemberChangeResponse> promote(Caller caller, PromoteRequest request) {
        Requests.name("name", request.getName());
        return change(caller, MembershipChange.newBuilder().setPromote(request.getName()));
    }

    private CompletableFuture<MemberChangeResponse> remove(Caller caller, RemoveRequest request) {
        Requests.name("name", request.getName());
        return change(caller, MembershipChange.newBuilder().setRemove(request.getName()));
    }

    private CompletableFuture<TransferLeadershipResponse> transferLeadership(
            Caller caller, TransferLeadershipRequest request) {
        if (!request.getName().isEmpty()) {
            Requests.name("name", request.getName());
        }
        return replica.transferLeadership(caller.asker(), request.getName(), CallDeadline.remaining())
                .thenApply(leader -> TransferLeadershipResponse.newBuilder()
                        .setHeader(headers.now())
                        .setLeader(leader)
                        .build());
    }

    private CompletableFuture<MemberChangeResponse> change(Caller caller, MembershipChange.Builder change) {
        return replica.changeMembership(change.setAsker(caller.asker()).build(), CallDeadline.remaining())
                .thenCompose(done -> statusCollector.members())
                .thenApply(members -> MemberChangeResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllMembers(members)
                        .build());
    }

    private static void endpoint(String field, String text) {
        try {
            Endpoint endpoint = Endpoint.parse(text);
            if (endpoint.port() == 0 || endpoint.isWildcard()) {
                throw new IllegalArgumentException("an address that other nodes can connect to");
            }
        } catch (IllegalArgumentException e) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT, field + ": \"" + text + "\" (expected: " + e.getMessage() + ")");
        }
    }
}
