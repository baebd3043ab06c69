package dev.store.server.mesh.traffic;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.TrafficExplainRequest;
import dev.store.api.v1.TrafficExplainResponse;
import dev.store.api.v1.TrafficGetRequest;
import dev.store.api.v1.TrafficGetResponse;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficSubscribersRequest;
import dev.store.api.v1.TrafficSubscribersResponse;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.records.Records;
import dev.store.server.kernel.subscription.SingleSubscriptionStream;
import dev.store.server.kernel.subscription.Subscriber;
import dev.store.server.kernel.subscription.Topic;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.mesh.policy.TrafficPolicies;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The {@code store.v1.Traffic} service: gets, watches and explains traffic policies. */
final class TrafficService {
    private static final AccessKind KIND = AccessKind.ACCESS_KIND_CONFIGURATION;

    private static final MethodPermission<TrafficWatchRequest> WATCH =
            MethodPermission.reads((permissions, caller, request) -> {
                if (request.getServicesCount() == 0) {
                    permissions.require(RequiredPermission.read(KIND, caller.namespace(), entry("")));
                }
                for (String service : request.getServicesList()) {
                    permissions.require(RequiredPermission.read(KIND, caller.namespace(), entry(service)));
                }
            });

    /** The response names other principals, so read permission is not enough. */
    private static final MethodPermission<TrafficSubscribersRequest> SUBSCRIBERS =
            MethodPermission.reads((permissions, caller, request) -> {
                for (String service : request.getServicesCount() == 0 ? List.of("") : request.getServicesList()) {
                    permissions.require(RequiredPermission.write(KIND, caller.namespace(), entry(service)));
                }
            });

    private final TrafficPolicies policies;
    private final Records records;
    private final ResponseHeaders headers;
    private final RouteExplainer explainer;
    private final PolicyWatches watches;
    private final SubscriberSurvey survey;
    private final Executor executor;

    TrafficService(
            TrafficPolicies policies,
            Records records,
            ResponseHeaders headers,
            RouteExplainer explainer,
            PolicyWatches watches,
            SubscriberSurvey survey,
            Executor executor) {
        this.survey = survey;
        this.executor = executor;
        this.policies = policies;
        this.records = records;
        this.headers = headers;
        this.explainer = explainer;
        this.watches = watches;
    }

    /** The name of a service's policy entry for permission checks. An empty service means all policies. */
    static NameRange entry(String service) {
        String name = PolicyParser.GROUP + "/" + service;
        return service.isEmpty()
                ? NameRange.prefix(com.google.protobuf.ByteString.copyFromUtf8(name))
                : NameRange.of(name);
    }

    ServerServiceDefinition bound(ServiceReports reports, ServiceChanges changes) {
        return new ServiceMethods(TrafficGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        TrafficGrpc.getGetMethod(),
                        MethodPermission.read(KIND, request -> entry(request.getService())),
                        this::get)
                .unary(
                        TrafficGrpc.getExplainMethod(),
                        MethodPermission.read(KIND, request -> entry(request.getService())),
                        this::explain)
                .unary(TrafficGrpc.getSubscribersMethod(), SUBSCRIBERS, this::subscribers)
                .unary(TrafficGrpc.getDescribeServiceMethod(), ServiceReports.DESCRIBE, reports::describe)
                .unary(TrafficGrpc.getChangeServiceMethod(), ServiceChanges.CHANGE, changes::change)
                .as(WorkClass.ADMINISTRATION)
                .serveEncoded(
                        TrafficGrpc.getWatchMethod(),
                        WATCH,
                        (caller, request, call) -> new SingleSubscriptionStream(call, executor, null)
                                .start(stream -> watch(caller, request, stream)))
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    Topic<TrafficWatchRequest> topic() {
        return new Topic<>(
                SubscriptionCommand::getTraffic,
                TrafficWatchRequest::getNamespace,
                TrafficGrpc.getWatchMethod(),
                WATCH,
                this::watch);
    }

    private PolicyWatch watch(Caller caller, TrafficWatchRequest request, Subscriber subscriber) {
        for (int i = 0; i < request.getServicesCount(); i++) {
            service("services[" + i + "]", request.getServices(i));
        }
        return watches.open(
                caller.namespace(),
                request,
                request.hasCaller()
                        ? CanaryCandidate.ofTrafficCaller(request.getCaller(), caller.address())
                        : CanaryCandidate.UNKNOWN,
                explainer.readableServices(caller, TrafficGrpc.getWatchMethod().getFullMethodName()),
                subscriber);
    }

    private CompletableFuture<TrafficGetResponse> get(Caller caller, TrafficGetRequest request) {
        Requests.read(request.getRead());
        if (!request.getService().isEmpty()) {
            service("service", request.getService());
        }
        return records.fresh(request.getRead()).thenApply(revision -> {
            TrafficGetResponse.Builder response =
                    TrafficGetResponse.newBuilder().setHeader(headers.at(revision));
            if (!request.getService().isEmpty()) {
                TrafficVersion policy = policies.policy(caller.namespace(), request.getService());
                return policy == null
                        ? response.build()
                        : response.addPolicies(policy).build();
            }
            long bytes = 0;
            for (TrafficVersion policy : policies.policies(caller.namespace()).values()) {
                bytes += policy.getSerializedSize();
                if (bytes > Limits.RESULT_BYTES) {
                    throw new StoreException(
                            ErrorCode.RESULT_TOO_LARGE,
                            "traffic policies: more than " + Limits.RESULT_BYTES
                                    + " bytes (expected: fewer; get one service at a time, or use a watch)");
                }
                response.addPolicies(policy);
            }
            return response.build();
        });
    }

    private CompletableFuture<TrafficExplainResponse> explain(Caller caller, TrafficExplainRequest request) {
        service("service", request.getService());
        ExplainRequests.check(request);
        return ExplainRequests.compute(
                records,
                caller,
                revision -> explainer
                        .explain(caller, request)
                        .setHeader(headers.at(revision))
                        .build());
    }

    private CompletableFuture<TrafficSubscribersResponse> subscribers(
            Caller caller, TrafficSubscribersRequest request) {
        int count = request.getServicesCount();
        if (count == 0 || count > Limits.CONFIG_RELEASE_ENTRIES) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    "services: " + count + " names (expected: 1 to " + Limits.CONFIG_RELEASE_ENTRIES + ")");
        }
        for (int i = 0; i < count; i++) {
            service("services[" + i + "]", request.getServices(i));
        }
        return survey.all(request.toBuilder().setNamespace(caller.namespace()).build())
                .thenApply(response -> response.setHeader(headers.now()).build());
    }

    private static void service(String field, String name) {
        if (name.isEmpty() || name.length() > Limits.DISCOVERY_NAME_CHARACTERS || name.indexOf('\0') >= 0) {
            throw ExplainRequests.invalid(
                    field, name, "the name of a service, 1 to " + Limits.DISCOVERY_NAME_CHARACTERS + " characters");
        }
    }
}
