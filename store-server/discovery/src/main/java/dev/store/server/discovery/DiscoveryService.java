package dev.store.server.discovery;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Check;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.ForgetServiceResponse;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.HeartbeatResponse;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.ResolveRequest;
import dev.store.api.v1.ResolveResponse;
import dev.store.api.v1.ServiceSummary;
import dev.store.api.v1.SetPolicyRequest;
import dev.store.api.v1.SetPolicyResponse;
import dev.store.api.v1.UpdateCheckRequest;
import dev.store.api.v1.UpdateCheckResponse;
import dev.store.api.v1.UpdateInstanceRequest;
import dev.store.api.v1.UpdateInstanceResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.CommandResult;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.discovery.failover.FailoverPolicies;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.registry.Heartbeats;
import dev.store.server.discovery.registry.ServiceRegistry;
import dev.store.server.discovery.request.ActiveCheckValidator;
import dev.store.server.discovery.request.CheckRequests;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.request.InstanceRequests;
import dev.store.server.discovery.view.InstanceSelection;
import dev.store.server.discovery.view.LiveInstance;
import dev.store.server.discovery.view.OverrideTable;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.read.Reads;
import dev.store.server.kernel.stream.SlowConsumerDetector;
import dev.store.server.kernel.subscription.SingleSubscriptionStream;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The {@code store.v1.Discovery} service: validates requests, and serves registrations, heartbeats and queries. */
final class DiscoveryService {
    /** The limit on heartbeat requests in flight per stream. Each request can name many instances. */
    private static final int MAX_HEARTBEATS_IN_FLIGHT = 16;

    private static final int REPLACES_MAX = 64;

    private static final MethodPermission<HeartbeatRequest> BEATS = MethodPermission.writeEach(
            AccessKind.ACCESS_KIND_SERVICES,
            request -> request.getRefsList().stream()
                    .map(ref -> NameRange.of(ref.getService()))
                    .distinct()
                    .toList());

    private final ServiceRegistry registry;
    private final Heartbeats heartbeats;
    private final ResponseHeaders headers;
    private final ActiveCheckValidator checks;
    private final Authorizer authorizer;
    private final FailoverPolicies failover;
    private final RegionView regions;

    DiscoveryService(
            ServiceRegistry registry,
            Heartbeats heartbeats,
            ResponseHeaders headers,
            ActiveCheckValidator checks,
            Authorizer authorizer,
            FailoverPolicies failover) {
        this.failover = failover;
        this.regions = failover.targets().regions();
        this.registry = registry;
        this.heartbeats = heartbeats;
        this.headers = headers;
        this.checks = checks;
        this.authorizer = authorizer;
    }

    /** Binds the service. Some methods send responses that are already encoded. */
    ServerServiceDefinition bound(ServiceWatches watches, Executor executor) {
        return new ServiceMethods(DiscoveryGrpc.getServiceDescriptor(), Caller.STORE)
                .unary(
                        DiscoveryGrpc.getRegisterMethod(),
                        MethodPermission.writes(DiscoveryService::authorizeRegistration),
                        this::register)
                .as(WorkClass.REGISTRATION)
                .unary(DiscoveryGrpc.getDeregisterMethod(), write(request -> request.getRef()), this::deregister)
                .as(WorkClass.ADMINISTRATION)
                .unary(
                        DiscoveryGrpc.getUpdateInstanceMethod(),
                        write(request -> request.getRef()),
                        this::updateInstance)
                .unary(DiscoveryGrpc.getHeartbeatMethod(), BEATS, (caller, request) -> beat(caller, request, false))
                .as(WorkClass.HEARTBEAT)
                .pipelined(DiscoveryGrpc.getHeartbeatStreamMethod(), BEATS, MAX_HEARTBEATS_IN_FLIGHT, () -> {
                    Heartbeats.Cadence cadence = new Heartbeats.Cadence();
                    return (caller, request) -> beat(caller, request, cadence.next());
                })
                .as(WorkClass.HEARTBEAT)
                .unary(DiscoveryGrpc.getUpdateCheckMethod(), write(request -> request.getRef()), this::updateCheck)
                .as(WorkClass.HEARTBEAT)
                .unary(
                        DiscoveryGrpc.getSetPolicyMethod(),
                        MethodPermission.manage(
                                AccessKind.ACCESS_KIND_SERVICES, request -> NameRange.of(request.getService())),
                        this::setPolicy)
                .unary(
                        DiscoveryGrpc.getForgetServiceMethod(),
                        MethodPermission.manage(
                                AccessKind.ACCESS_KIND_SERVICES, request -> NameRange.of(request.getService())),
                        this::deleteService)
                .unary(
                        DiscoveryGrpc.getListServicesMethod(),
                        MethodPermission.readOrFilter(
                                AccessKind.ACCESS_KIND_SERVICES,
                                ListServicesRequest::getReadableOnly,
                                request -> NameRange.prefix(request.getPrefixBytes())),
                        this::listServices)
                .unaryEncoded(
                        DiscoveryGrpc.getResolveMethod(),
                        MethodPermission.read(
                                AccessKind.ACCESS_KIND_SERVICES, request -> NameRange.of(request.getService())),
                        this::resolve)
                .serveEncoded(
                        DiscoveryGrpc.getWatchServicesMethod(),
                        ServiceWatches.PERMISSION,
                        (caller, request, call) -> new SingleSubscriptionStream(
                                        call, executor, new SlowConsumerDetector(System::nanoTime))
                                .start(stream -> watches.open(caller, request, stream)))
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    private static <Q> MethodPermission<Q> write(Function<Q, InstanceRef> instance) {
        return MethodPermission.write(
                AccessKind.ACCESS_KIND_SERVICES,
                request -> NameRange.of(instance.apply(request).getService()));
    }

    /** An alias check shows the health of another service, so it needs the permission to read that service. */
    private static void authorizeRegistration(PermissionSet permissions, Caller caller, RegisterRequest request) {
        AccessKind kind = AccessKind.ACCESS_KIND_SERVICES;
        permissions.require(RequiredPermission.write(
                kind, caller.namespace(), NameRange.of(request.getInstance().getService())));
        for (InstanceRef replaced : request.getReplacesList()) {
            permissions.require(
                    RequiredPermission.write(kind, caller.namespace(), NameRange.of(replaced.getService())));
        }
        for (Check check : request.getInstance().getChecksList()) {
            if (check.hasAlias()) {
                String service = check.getAlias().getService();
                permissions.require(RequiredPermission.read(
                        kind, caller.namespace(), service.isEmpty() ? NameRange.ALL : NameRange.of(service)));
            }
        }
    }

    private CompletableFuture<RegisterResponse> register(Caller caller, RegisterRequest request) {
        Instance instance = request.getInstance();
        InstanceRequests.instance(instance);
        requireUsableAddress(caller, instance);
        InstanceRequests.registration("registration", request.getRegistration());
        InstanceRequests.between("replaces", request.getReplacesCount(), 0, REPLACES_MAX);
        request.getReplacesList().forEach(ref -> InstanceRequests.ref("replaces", ref));
        CheckRequests.results(request);
        String replaced = replacedAddress(caller, instance);
        checks.check(instance);
        return registry.register(caller, request)
                .thenApply(revision -> withOverride(caller, instance)
                        .setHeader(headers.at(revision))
                        .setTtlMs(instance.getTtlMs())
                        .setReplacedAddress(replaced)
                        .build());
    }

    private RegisterResponse.Builder withOverride(Caller caller, Instance instance) {
        OverrideTable.Row row = registry.view().overrides().get(caller.namespace(), InstanceKey.of(instance));
        RegisterResponse.Builder response = RegisterResponse.newBuilder();
        return row.revision() == 0 ? response : response.setOverride(row.value().getSettings());
    }

    /**
     * Rejects an address that no proxy can connect to. Consul and Eureka accept such addresses, and so did older
     * versions of Store, so their adapters and re-registrations are exempt. Those instances are not sent to proxies.
     */
    private void requireUsableAddress(Caller caller, Instance instance) {
        if (!caller.via().equals(Caller.STORE) || HostAddress.isUsable(instance.getAddress())) {
            return;
        }
        LiveInstance before = registry.view().find(caller.namespace(), InstanceKey.of(instance));
        if (before == null || !before.instance().getAddress().equals(instance.getAddress())) {
            throw InstanceRequests.invalid(
                    "instance.address",
                    InstanceRequests.quote(instance.getAddress()),
                    "a host name or an IP address, without a port, a link-local zone or leading zeros");
        }
    }

    /**
     * The previous address of a re-registered instance. Empty if it is unchanged, or if the caller lacks read
     * permission.
     */
    private String replacedAddress(Caller caller, Instance instance) {
        LiveInstance before = registry.view().find(caller.namespace(), InstanceKey.of(instance));
        if (before == null || before.instance().getAddress().equals(instance.getAddress())) {
            return "";
        }
        RequiredPermission toSee = RequiredPermission.read(
                AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameRange.of(instance.getService()));
        ReadFilter filter =
                authorizer.filter(caller, DiscoveryGrpc.getRegisterMethod().getFullMethodName());
        return filter.allows(toSee) ? before.instance().getAddress() : "";
    }

    private CompletableFuture<DeregisterResponse> deregister(Caller caller, DeregisterRequest request) {
        InstanceKey key = InstanceRequests.ref("ref", request.getRef());
        return registry.deregister(caller, key, request.getRef().getRegistration())
                .thenApply(result -> DeregisterResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .setFound(result.getTxn().getSucceeded())
                        .build());
    }

    private CompletableFuture<UpdateInstanceResponse> updateInstance(Caller caller, UpdateInstanceRequest request) {
        InstanceKey key = InstanceRequests.ref("ref", request.getRef());
        return registry.update(caller, key, request)
                .thenApply(result -> UpdateInstanceResponse.newBuilder()
                        .setHeader(headers.at(result.revision()))
                        .setStillDraining(result.stillDraining())
                        .build());
    }

    private CompletableFuture<HeartbeatResponse> beat(Caller caller, HeartbeatRequest request, boolean periodic) {
        InstanceRequests.between("refs", request.getRefsCount(), 1, Limits.HEARTBEAT_INSTANCES);
        List<Heartbeats.Beat> beats = new ArrayList<>(request.getRefsCount());
        for (int i = 0; i < request.getRefsCount(); i++) {
            InstanceKey key = InstanceRequests.ref("refs[" + i + "]", request.getRefs(i));
            beats.add(new Heartbeats.Beat(key, request.getRefs(i).getRegistration()));
        }
        return registry.records().fresh(Reads.LOCAL).thenCompose(revision -> heartbeats.beat(caller, beats, periodic));
    }

    private CompletableFuture<UpdateCheckResponse> updateCheck(Caller caller, UpdateCheckRequest request) {
        InstanceKey key = InstanceRequests.ref("ref", request.getRef());
        InstanceRequests.id("check", request.getCheck());
        InstanceRequests.between("status", request.getStatusValue(), 1, 3);
        ServiceRegistry.CheckResult result =
                new ServiceRegistry.CheckResult(request.getCheck(), request.getStatus(), request.getOutput(), true);
        return registry.report(caller, key, request.getRef().getRegistration(), result)
                .thenCompose(this::reported);
    }

    private CompletableFuture<UpdateCheckResponse> reported(Optional<CommandResult> written) {
        UpdateCheckResponse.Builder response = UpdateCheckResponse.newBuilder().setChanged(written.isPresent());
        if (written.isPresent()) {
            return CompletableFuture.completedFuture(
                    response.setHeader(headers.at(written.get().getRevision())).build());
        }
        return registry.records()
                .fresh(Reads.LOCAL)
                .thenApply(revision -> response.setHeader(headers.at(revision)).build());
    }

    private CompletableFuture<SetPolicyResponse> setPolicy(Caller caller, SetPolicyRequest request) {
        InstanceRequests.name("service", request.getService());
        InstanceRequests.policy(request.getPolicy());
        List<String> warnings = failover.check(caller.namespace(), request.getService(), request.getPolicy());
        return registry.setPolicy(caller, request.getService(), request.hasPolicy() ? request.getPolicy() : null)
                .thenApply(result -> SetPolicyResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .addAllWarnings(warnings)
                        .build());
    }

    private CompletableFuture<ForgetServiceResponse> deleteService(Caller caller, ForgetServiceRequest request) {
        InstanceRequests.name("service", request.getService());
        return registry.deleteService(caller, request.getService())
                .thenApply(result -> ForgetServiceResponse.newBuilder()
                        .setHeader(headers.at(result.getRevision()))
                        .build());
    }

    private CompletableFuture<ListServicesResponse> listServices(Caller caller, ListServicesRequest request) {
        InstanceRequests.text("prefix", request.getPrefix(), Limits.DISCOVERY_NAME_CHARACTERS);
        InstanceRequests.text("after", request.getAfter(), Limits.DISCOVERY_NAME_CHARACTERS);
        InstanceRequests.between("limit", request.getLimit(), 0, Limits.PAGE_ENTRIES);
        ReadOptions read = request.hasRead() ? request.getRead() : Reads.LOCAL;
        return fresh(read).thenApply(revision -> list(caller, request, revision));
    }

    private ListServicesResponse list(Caller caller, ListServicesRequest request, long revision) {
        int limit = request.getLimit() == 0 ? Limits.PAGE_ENTRIES : request.getLimit();
        ListServicesResponse.Builder response = ListServicesResponse.newBuilder();
        long shown = revision;
        String last = "";
        Iterator<ServiceSummary> all =
                request.getCopies() ? copies(caller.namespace(), request) : local(caller.namespace(), request);
        while (all.hasNext()) {
            ServiceSummary service = all.next();
            if (request.getReadableOnly() && !mayRead(authorizer, caller, service.getService())) {
                continue;
            }
            if (response.getServicesCount() >= limit && !service.getService().equals(last)) {
                response.setMore(true);
                break;
            }
            response.addServices(service);
            last = service.getService();
            shown = Math.max(shown, service.getLastChangeRevision());
        }
        return response.setHeader(headers.at(shown)).build();
    }

    private Iterator<ServiceSummary> local(String namespace, ListServicesRequest request) {
        boolean inside = request.getAfter().compareTo(request.getPrefix()) >= 0;
        Collection<ServiceSnapshot> rest = registry.view()
                .services(namespace)
                .tailMap(
                        inside ? request.getAfter() : request.getPrefix(),
                        !inside || request.getAfter().isEmpty())
                .values();
        return rest.stream()
                .takeWhile(service -> service.name().startsWith(request.getPrefix()))
                .map(ServiceSnapshot::summary)
                .iterator();
    }

    private Iterator<ServiceSummary> copies(String namespace, ListServicesRequest request) {
        ServiceView view = registry.view();
        return view.copiedRegions(namespace).stream()
                .flatMap(region -> view.copies(namespace, region).values().stream()
                        .filter(copy -> copy.name().startsWith(request.getPrefix())
                                && copy.name().compareTo(request.getAfter()) > 0)
                        .map(copy ->
                                copy.summary().toBuilder().setFromRegion(region).build()))
                .sorted(Comparator.comparing(ServiceSummary::getService).thenComparing(ServiceSummary::getFromRegion))
                .iterator();
    }

    static boolean mayRead(Authorizer authorizer, Caller caller, String service) {
        return authorizer
                .permissions(caller)
                .allows(RequiredPermission.read(
                        AccessKind.ACCESS_KIND_SERVICES, caller.namespace(), NameRange.of(service)));
    }

    /** Returns the encoded response with the matching instances. */
    private CompletableFuture<ByteString> resolve(Caller caller, ResolveRequest request) {
        InstanceRequests.service("service", request.getService());
        check(request);
        CompletableFuture<Long> fresh = request.hasRead()
                ? fresh(request.getRead())
                : registry.records().fresh(Reads.LOCAL);
        return fresh.thenApply(revision -> resolve(caller, request, revision));
    }

    private static void check(ResolveRequest request) {
        InstanceRequests.between("limit", request.getLimit(), 0, Limits.SERVICE_INSTANCES);
        InstanceRequests.between("tags", request.getTagsCount(), 0, Limits.INSTANCE_TAGS);
        InstanceRequests.between("metadata", request.getMetadataCount(), 0, Limits.INSTANCE_METADATA);
        for (HealthStatus status : request.getStatusesList()) {
            if (status == HealthStatus.UNRECOGNIZED || status == HealthStatus.HEALTH_STATUS_UNSPECIFIED) {
                throw InstanceRequests.invalid("statuses", status.name(), "passing, warning or critical");
            }
        }
    }

    private ByteString resolve(Caller caller, ResolveRequest request, long revision) {
        ServiceSource source = ServiceSource.of(regions, request.getFromRegion(), request.getEvery());
        source.require(regions, registry.view(), caller.namespace(), request.getService());
        ServiceSnapshot service = source.find(registry.view(), caller.namespace(), request.getService());
        // The revision was read before the snapshot, so the snapshot shows the service at the greater of the two.
        long shown = service == null ? revision : Math.max(revision, service.lastChange());
        ByteString header = ResolveResponse.newBuilder()
                .setFromRegion(request.getFromRegion())
                .setHeader(headers.at(shown))
                .build()
                .toByteString();
        if (service == null) {
            return header;
        }
        boolean plain = InstanceSelection.isUnfiltered(request);
        return header.concat(
                plain
                        ? service.unfilteredResponse()
                        : InstanceSelection.of(service, request).encoded(service));
    }

    private CompletableFuture<Long> fresh(ReadOptions read) {
        Requests.read(read);
        return registry.records().fresh(read);
    }
}
