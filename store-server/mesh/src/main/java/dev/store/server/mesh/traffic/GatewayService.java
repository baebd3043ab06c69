package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.GatewayExplainRequest;
import dev.store.api.v1.GatewayExplainResponse;
import dev.store.api.v1.GatewayGetRequest;
import dev.store.api.v1.GatewayGetResponse;
import dev.store.api.v1.GatewayGrpc;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.mesh.gateway.GatewayParser;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.gateway.StoredGateway;
import dev.store.server.mesh.gateway.TokenChecks;
import dev.store.server.mesh.policy.TrafficPolicies;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The {@code store.v1.Gateway} service: gets and explains gateways. */
final class GatewayService {

    private static final MethodPermission<GatewayGetRequest> GET =
            MethodPermission.reads((permissions, caller, request) -> {
                if (request.getGateway().isEmpty()) {
                    permissions.requireSome(AccessKind.ACCESS_KIND_CONFIGURATION, caller.namespace());
                } else {
                    permissions.require(GatewayParser.readPermission(caller.namespace(), request.getGateway()));
                }
            });

    private static final MethodPermission<GatewayExplainRequest> EXPLAIN =
            MethodPermission.reads((permissions, caller, request) ->
                    permissions.require(GatewayParser.readPermission(caller.namespace(), request.getGateway())));

    private static final String KEYS_DISCARDED = "this version changes the issuers, so proxies discard their keys,"
            + " and refuse valid tokens while a jwksUrl is unreachable";

    private final GatewayParser parser;
    private final GatewayView gateways;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;
    private final ServerContext context;

    GatewayService(
            GatewayParser parser,
            GatewayView gateways,
            TrafficPolicies policies,
            ServiceDirectory services,
            ServerContext context) {
        this.parser = parser;
        this.gateways = gateways;
        this.policies = policies;
        this.services = services;
        this.context = context;
    }

    ServerServiceDefinition bound() {
        return new ServiceMethods(GatewayGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(GatewayGrpc.getGetMethod(), GET, this::get)
                .unary(GatewayGrpc.getExplainMethod(), EXPLAIN, this::explain)
                .bound();
    }

    private CompletableFuture<GatewayGetResponse> get(Caller caller, GatewayGetRequest request) {
        Requests.read(request.getRead());
        String wanted = request.getGateway().isEmpty() ? "" : name(request.getGateway());
        ReadFilter filter =
                context.authorizer().filter(caller, GatewayGrpc.getGetMethod().getFullMethodName());
        return context.records().fresh(request.getRead()).thenApply(revision -> {
            GatewayGetResponse.Builder response =
                    GatewayGetResponse.newBuilder().setHeader(context.headers().at(revision));
            NavigableMap<String, StoredGateway> all = gateways.gateways(caller.namespace());
            long bytes = 0;
            for (StoredGateway gateway : (wanted.isEmpty() ? all : all.subMap(wanted, true, wanted, true)).values()) {
                GatewayVersion version = gateway.stable();
                if (version != null
                        && filter.allows(GatewayParser.readPermission(
                                caller.namespace(), version.getSpec().getGateway()))) {
                    bytes += version.getSerializedSize();
                    response.addGateways(version);
                }
            }
            if (bytes > Limits.RESULT_BYTES) {
                throw new StoreException(
                        ErrorCode.RESULT_TOO_LARGE,
                        "gateways: more than " + Limits.RESULT_BYTES + " bytes (expected: fewer; get one at a time)");
            }
            return response.build();
        });
    }

    private CompletableFuture<GatewayExplainResponse> explain(Caller caller, GatewayExplainRequest request) {
        String name = name(request.getGateway());
        TrafficExplainRequest call = TrafficExplainRequest.newBuilder()
                .setMethod(request.getMethod())
                .setHost(request.getHost())
                .setPath(request.getPath())
                .putAllHeaders(request.getHeadersMap())
                .setZone(request.getZone())
                .setFrom(request.getFrom())
                .setPolicy(request.getContent())
                .build();
        ExplainRequests.check(call);
        CanaryCandidate proxy = CanaryCandidate.ofTrafficCaller(request.getCaller(), "");
        // The description of a whole gateway is a list of what the caller may read, so a hidden target is no denial.
        Predicate<RequiredPermission> allows = request.getPath().isEmpty()
                ? context.authorizer().permissions(caller)::allows
                : context.authorizer()
                        .filter(caller, GatewayGrpc.getExplainMethod().getFullMethodName())::allows;
        return ExplainRequests.compute(context.records(), caller, revision -> {
            GatewayVersion version = request.getContent().isEmpty()
                    ? published(caller.namespace(), name, proxy)
                    : GatewayVersion.newBuilder()
                            .setSpec(parser.read(name, ConfigType.CONFIG_TYPE_YAML, request.getContentBytes()))
                            .build();
            GatewayTargets targets = new GatewayTargets(
                    caller.namespace(),
                    policies,
                    services,
                    allows,
                    proxy,
                    context.settings().tls().proxies().verifiesInstances());
            GatewayVersion current = gateways.versionFor(proxy, caller.namespace(), name);
            boolean losesKeys =
                    current != null && TokenChecks.of(current.getSpec()).losesKeysTo(TokenChecks.of(version.getSpec()));
            return new GatewayExplainer(version.getSpec(), targets)
                    .explain(call, request.getPort())
                    .addAllNotes(losesKeys ? List.of(KEYS_DISCARDED) : List.of())
                    .setHeader(context.headers().at(revision))
                    .setVersion(version.getVersion())
                    .build();
        });
    }

    private GatewayVersion published(String namespace, String name, CanaryCandidate proxy) {
        GatewayVersion version = gateways.versionFor(proxy, namespace, name);
        if (version == null) {
            throw new StoreException(
                    ErrorCode.CONFIG_NOT_FOUND,
                    "gateway: " + PrintableText.of(name)
                            + " does not exist (expected: a gateway that `store gateway list` shows)");
        }
        if (!version.getProblem().isEmpty()) {
            throw new StoreException(ErrorCode.SCHEMA_VIOLATED, version.getProblem());
        }
        return version;
    }

    private static String name(String name) {
        if (name.isEmpty() || name.length() > Limits.DISCOVERY_NAME_CHARACTERS || name.indexOf('\0') >= 0) {
            throw ExplainRequests.invalid(
                    "gateway", name, "the name of a gateway, 1 to " + Limits.DISCOVERY_NAME_CHARACTERS + " characters");
        }
        return name;
    }
}
