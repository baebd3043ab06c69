package dev.store.server.compat.xds;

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
import dev.store.server.core.grpc.Gate;
import dev.store.server.core.grpc.Headers;
import dev.store.server.core.grpc.ReadFilter;
import dev.store.server.core.grpc.Rule;
import dev.store.server.core.grpc.ServiceMethods;
import dev.store.server.core.peer.ClusterSurvey.Result;
import dev.store.server.core.peer.v1.LocalClientsResponse;
import dev.store.server.core.peer.v1.LocalDumpResponse;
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
    private final Gate gate;
    private final Headers headers;
    private final Replica replica;

    XdsService(ClientList own, ClientSurvey survey, Gate gate, Headers headers, Replica replica) {
        this.own = own;
        this.survey = survey;
        this.gate = gate;
        this.headers = headers;
        this.replica = replica;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(XdsGrpc.getServiceDescriptor(), Caller.STORE)
                .answer(
                        XdsGrpc.getListClientsMethod(),
                        Rule.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ),
                        this::list)
                .answer(
                        XdsGrpc.getDumpMethod(),
                        Rule.of(AccessKind.ACCESS_KIND_CLUSTER, AccessAction.ACCESS_ACTION_READ),
                        this::dump)
                .answer(XdsGrpc.getBootstrapMethod(), Rule.known(), this::bootstrap)
                .bound();
    }

    private CompletableFuture<ListXdsClientsResponse> list(Caller caller, ListXdsClientsRequest request) {
        if (request.getLimit() < 0 || request.getLimit() > Limits.PAGE_ENTRIES) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "limit: " + request.getLimit() + " (expected: 0 to " + Limits.PAGE_ENTRIES + ")");
        }
        int limit = request.getLimit() == 0 ? ClientList.CLIENTS : request.getLimit();
        return survey.ask(() -> own.clients(request), stub -> stub.localClients(request))
                .thenApply(answers -> merged(answers, limit));
    }

    private ListXdsClientsResponse merged(List<Result<LocalClientsResponse>> answers, int limit) {
        ListXdsClientsResponse.Builder response =
                ListXdsClientsResponse.newBuilder().setHeader(headers.now());
        List<XdsClient> clients = new ArrayList<>();
        for (Result<LocalClientsResponse> answer : answers) {
            LocalClientsResponse said = answer.response();
            if (said == null) {
                response.addSilentMembers(answer.member().name());
            } else {
                clients.addAll(said.getClientsList());
                response.setMore(response.getMore() || said.getMore());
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
        return dump(gate.filter(caller, XdsGrpc.getDumpMethod().getFullMethodName()), request);
    }

    private CompletableFuture<XdsDumpResponse> dump(ReadFilter filter, XdsDumpRequest request) {
        return survey.ask(() -> own.dump(request), stub -> stub.localDump(request))
                .thenCompose(answers -> page(filter, request, firstWithResources(answers)));
    }

    /** A client may be connected to several members, which all send it the same resources. */
    private static LocalDumpResponse firstWithResources(List<Result<LocalDumpResponse>> answers) {
        for (Result<LocalDumpResponse> answer : answers) {
            LocalDumpResponse said = answer.response();
            if (said != null && said.getResourcesCount() > 0) {
                return said;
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
                .setText(new Bootstrap(
                                request, caller.namespace(), replica.info().members())
                        .text())
                .build());
    }
}
