package dev.store.server.mesh.xds;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ListXdsClientsRequest;
import dev.store.api.v1.ListXdsClientsResponse;
import dev.store.api.v1.XdsBootstrapRequest;
import dev.store.api.v1.XdsBootstrapResponse;
import dev.store.api.v1.XdsClient;
import dev.store.api.v1.XdsDumpRequest;
import dev.store.api.v1.XdsDumpResponse;
import dev.store.api.v1.XdsGrpc;
import dev.store.api.v1.XdsResource;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.peer.ClusterSurvey.Result;
import dev.store.server.mesh.xds.bootstrap.XdsBootstrapFile;
import dev.store.server.mesh.xds.rollout.ClusterRollout;
import dev.store.server.peer.v1.LocalClientsResponse;
import dev.store.server.peer.v1.LocalDumpResponse;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC service behind {@code store xds}: lists the xDS clients of all members, dumps their resources, and generates
 * bootstrap files.
 */
final class XdsService implements BindableService {
    private final ClientList own;
    private final ClientSurvey survey;
    private final Authorizer authorizer;
    private final ResponseHeaders headers;
    private final Replica replica;
    private final ClusterRollout rollout;

    XdsService(
            ClientList own,
            ClientSurvey survey,
            Authorizer authorizer,
            ResponseHeaders headers,
            Replica replica,
            ClusterRollout rollout) {
        this.rollout = rollout;
        this.own = own;
        this.survey = survey;
        this.authorizer = authorizer;
        this.headers = headers;
        this.replica = replica;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(XdsGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        XdsGrpc.getListClientsMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ),
                        this::list)
                .unary(
                        XdsGrpc.getDumpMethod(),
                        MethodPermission.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ),
                        this::dump)
                .unary(XdsGrpc.getBootstrapMethod(), MethodPermission.anyPermission(), this::bootstrap)
                .unary(XdsGrpc.getRolloutMethod(), ClusterRollout.PERMISSION, rollout::status)
                .bound();
    }

    private CompletableFuture<ListXdsClientsResponse> list(Caller caller, ListXdsClientsRequest request) {
        if (request.getLimit() < 0 || request.getLimit() > Limits.PAGE_ENTRIES) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "limit: " + request.getLimit() + " (expected: 0 to " + Limits.PAGE_ENTRIES + ")");
        }
        int limit = request.getLimit() == 0 ? ClientList.DEFAULT_LIMIT : request.getLimit();
        return survey.query(() -> own.clients(request), stub -> stub.localClients(request))
                .thenApply(responses -> merged(responses, limit));
    }

    private ListXdsClientsResponse merged(List<Result<LocalClientsResponse>> responses, int limit) {
        ListXdsClientsResponse.Builder response =
                ListXdsClientsResponse.newBuilder().setHeader(headers.now());
        List<XdsClient> clients = new ArrayList<>();
        for (Result<LocalClientsResponse> reply : responses) {
            LocalClientsResponse body = reply.response();
            if (body == null) {
                response.addSilentMembers(reply.member().name());
            } else {
                clients.addAll(body.getClientsList());
                response.setMore(response.getMore() || body.getMore());
            }
        }
        clients.sort(Comparator.comparing(XdsClient::getNode).thenComparing(XdsClient::getMember));
        boolean more = clients.size() > limit;
        return response.addAllClients(more ? clients.subList(0, limit) : clients)
                .setMore(more || response.getMore())
                .build();
    }

    private CompletableFuture<XdsDumpResponse> dump(Caller caller, XdsDumpRequest request) {
        if (request.getNode().isEmpty()) {
            throw new StoreException(ErrorCode.INVALID_ARGUMENT, "node: \"\" (expected: the id of a client's node)");
        }
        return dump(authorizer.filter(caller, XdsGrpc.getDumpMethod().getFullMethodName()), request);
    }

    private CompletableFuture<XdsDumpResponse> dump(ReadFilter filter, XdsDumpRequest request) {
        return survey.query(() -> own.dump(request), stub -> stub.localDump(request))
                .thenCompose(responses -> page(filter, request, firstWithResources(responses)));
    }

    /** A client may be connected to several members, which all send it the same resources. */
    private static LocalDumpResponse firstWithResources(List<Result<LocalDumpResponse>> responses) {
        for (Result<LocalDumpResponse> response : responses) {
            LocalDumpResponse body = response.response();
            if (body != null && body.getResourcesCount() > 0) {
                return body;
            }
        }
        return LocalDumpResponse.getDefaultInstance();
    }

    /** The resources that the caller may read. The page ends at one of them, because its cursor is a resource name. */
    private CompletableFuture<XdsDumpResponse> page(ReadFilter filter, XdsDumpRequest request, LocalDumpResponse all) {
        List<XdsResource> readable = all.getResourcesList().stream()
                .filter(local -> filter.allows(RequiredPermission.read(
                        AccessKind.ACCESS_KIND_SERVICES, local.getNamespace(), NameRange.of(local.getService()))))
                .map(local -> local.getResource())
                .toList();
        if (readable.isEmpty() && all.getMore()) {
            XdsResource skipped = all.getResources(all.getResourcesCount() - 1).getResource();
            return dump(
                    filter,
                    request.toBuilder()
                            .setAfterKind(skipped.getKind())
                            .setAfterName(skipped.getName())
                            .build());
        }
        XdsDumpResponse.Builder response = XdsDumpResponse.newBuilder().setHeader(headers.now());
        if (!readable.isEmpty()) {
            XdsResource last = readable.get(readable.size() - 1);
            response.addAllResources(readable)
                    .setMore(all.getMore())
                    .setAfterKind(last.getKind())
                    .setAfterName(last.getName());
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private CompletableFuture<XdsBootstrapResponse> bootstrap(Caller caller, XdsBootstrapRequest request) {
        return CompletableFuture.completedFuture(XdsBootstrapResponse.newBuilder()
                .setText(new XdsBootstrapFile(
                                request, caller.namespace(), replica.info().members())
                        .text())
                .build());
    }
}
