package dev.store.api.discovery;

import dev.store.api.Internal;
import dev.store.api.Limits;
import dev.store.api.client.Calls;
import dev.store.api.client.DefaultInstanceId;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DeregisterResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ForgetServiceRequest;
import dev.store.api.v1.ForgetServiceResponse;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.ListServicesResponse;
import dev.store.api.v1.OperationId;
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
import dev.store.api.v1.WatchServicesRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The service discovery API of one namespace. Thread-safe and immutable.
 *
 * <pre>{@code
 * RegisteredInstance me = store.services().register(
 *         Registration.of("payments", "host-1", "7").address("10.0.0.7").port("http", 8080)).join();
 * try (ServiceBalancer payments = store.services().balancer("payments", BalancerOptions.DEFAULT)) {
 *     ServiceBalancer.Pick pick = payments.pick();
 *     … call pick.instance() …
 *     pick.succeeded();
 * }
 * }</pre>
 */
public final class ServicesClient {
    private final Calls calls;
    private final @Nullable Path lastKnown;

    /** Use {@link dev.store.api.client.StoreClient#services()}. */
    @Internal
    public ServicesClient(Calls calls) {
        this(calls, null);
    }

    private ServicesClient(Calls calls, @Nullable Path lastKnown) {
        this.calls = calls;
        this.lastKnown = lastKnown;
    }

    /**
     * Returns a client whose single-service watches and balancers cache their state in a directory. While no member is
     * reachable, they start from that cache, marked as stale.
     */
    public ServicesClient lastKnown(Path directory) {
        return new ServicesClient(calls, directory);
    }

    /**
     * Registers an instance and, if it is ephemeral, sends heartbeats until it is closed. All instances of a client
     * share one heartbeat stream. If the cluster removes the instance during a long outage, the client registers it
     * again in its latest state. Registering the same instance again replaces the earlier registration. The client's first
     * instance also names its configuration subscriptions, unless they have an id.
     *
     * <p>If you complete the future first, by cancelling it or with {@code orTimeout}, the registration is rolled back.
     * After a failure with an unknown outcome, the instance may be registered: register it again, or
     * {@linkplain #deregister deregister} it.
     */
    public CompletableFuture<RegisteredInstance> register(Registration registration) {
        RegisteredInstance registered = new RegisteredInstance(this, registration.instance());
        CompletableFuture<RegisteredInstance> result = new CompletableFuture<>();
        RegistrationRollback rollback = new RegistrationRollback(this, registered);
        long startNanos = System.nanoTime();
        var _ = own().serialized(
                        registered.name(),
                        () -> send(registration.instance(), rollback::registeredAs)
                                .thenAccept(response -> {
                                    registered.registered(response);
                                    own().take(registered, startNanos);
                                    InstanceRef name = registered.name();
                                    DefaultInstanceId.of(calls)
                                            .registered(DefaultInstanceId.ofInstance(
                                                    name.getService(), name.getNode(), name.getId()));
                                }))
                .thenCompose(done -> registered.repeatReports())
                .whenComplete((done, failure) -> {
                    boolean told = failure == null
                            ? result.complete(registered)
                            : result.completeExceptionally(GrpcErrors.unwrap(failure));
                    if (!told) {
                        rollback.after(failure);
                    }
                });
        return result;
    }

    CompletableFuture<RegisterResponse> send(Instance instance) {
        return send(instance, operation -> {});
    }

    private CompletableFuture<RegisterResponse> send(Instance instance, Consumer<OperationId> numbered) {
        return calls.mutation(
                DiscoveryGrpc.getRegisterMethod(),
                operation -> {
                    RegisterRequest.Builder request = RegisterRequest.newBuilder()
                            .setNamespace(calls.namespace())
                            .setInstance(instance)
                            .setRegistration(own().registration());
                    if (operation != null) {
                        numbered.accept(operation);
                        request.setOperation(operation);
                    }
                    return request.build();
                },
                RegisterResponse::getHeader);
    }

    OwnInstances own() {
        return new OwnInstances(calls);
    }

    /** Runs something later, unless the client is closed by then. */
    void later(Duration pause, Runnable action) {
        calls.after(pause, () -> {
            if (!calls.closed()) {
                action.run();
            }
        });
    }

    /** Deregisters an instance, regardless of which process registered it. Returns false if it did not exist. */
    public CompletableFuture<Boolean> deregister(String service, String node, String id) {
        InstanceRef ref = ref(service, node, id);
        return own().serialized(ref, () -> {
            RegisteredInstance own = own().find(ref);
            if (own != null) {
                own.letGo();
            }
            return remove(ref);
        });
    }

    /** Deregisters an instance. Must be called through {@link OwnInstances#serialized}. */
    CompletableFuture<Boolean> remove(InstanceRef ref) {
        return remove(ref, operation -> {});
    }

    CompletableFuture<Boolean> remove(InstanceRef ref, Consumer<OperationId> numbered) {
        return calls.mutation(
                        DiscoveryGrpc.getDeregisterMethod(),
                        operation -> {
                            DeregisterRequest.Builder request = DeregisterRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .setRef(ref);
                            if (operation != null) {
                                numbered.accept(operation);
                                request.setOperation(operation);
                            }
                            return request.build();
                        },
                        DeregisterResponse::getHeader)
                .thenApply(DeregisterResponse::getFound);
    }

    /**
     * Starts or stops draining an instance, as an operator: the drain outlasts the instance's restarts, unless this client
     * sends its heartbeats or deregisters it.
     */
    public CompletableFuture<Void> drain(String service, String node, String id, boolean draining) {
        return updateByName(UpdateInstanceRequest.newBuilder()
                .setRef(ref(service, node, id))
                .setDraining(draining));
    }

    /** Changes the load-balancing weight of an instance, 1 to 6,553,500. It lasts as long as a {@link #drain}. */
    public CompletableFuture<Void> weight(String service, String node, String id, int weight) {
        return updateByName(UpdateInstanceRequest.newBuilder()
                .setRef(ref(service, node, id))
                .setWeight(weight));
    }

    /** A change of an instance that this client keeps alive is the application's own. Ending a drain ends any drain. */
    private CompletableFuture<Void> updateByName(UpdateInstanceRequest.Builder change) {
        RegisteredInstance own = own().find(change.getRef());
        if (own == null || !own.ephemeral() || (change.hasDraining() && !change.getDraining())) {
            return update(change);
        }
        return update(change.clone().setRef(own.ref()))
                .exceptionallyCompose(
                        failure -> GrpcErrors.fromGrpc(failure).details().containsKey("replaced")
                                ? update(change)
                                : CompletableFuture.failedFuture(GrpcErrors.unwrap(failure)));
    }

    CompletableFuture<Void> update(UpdateInstanceRequest.Builder change) {
        return calls.mutation(
                        DiscoveryGrpc.getUpdateInstanceMethod(),
                        operation -> {
                            UpdateInstanceRequest.Builder request =
                                    change.clone().setNamespace(calls.namespace());
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        UpdateInstanceResponse::getHeader)
                .thenApply(response -> {
                    RegisteredInstance own = own().find(change.getRef().toBuilder()
                            .clearRegistration()
                            .build());
                    if (own != null) {
                        own.changed(change);
                    }
                    return null;
                });
    }

    /** Reports the health of a {@linkplain Registration#reportedCheck reported check}. */
    public CompletableFuture<Void> report(
            String service, String node, String id, String check, Health health, String output) {
        InstanceRef ref = ref(service, node, id);
        RegisteredInstance own = own().find(ref);
        return own == null
                ? send(ref, new CheckReports.Report(check, health, output))
                : own.report(check, health, output);
    }

    CompletableFuture<Void> send(InstanceRef ref, CheckReports.Report report) {
        UpdateCheckRequest.Builder request = UpdateCheckRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setRef(ref)
                .setCheck(report.check())
                .setStatus(report.health().status())
                .setOutput(report.output());
        return calls.mutation(
                        DiscoveryGrpc.getUpdateCheckMethod(),
                        operation -> operation == null
                                ? request.build()
                                : request.clone().setOperation(operation).build(),
                        UpdateCheckResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Replaces the policy of a service. The service need not have instances. */
    public CompletableFuture<Void> setPolicy(String service, Policy policy) {
        return policy(SetPolicyRequest.newBuilder().setService(service).setPolicy(policy.proto()));
    }

    /** Resets the policy of a service to the defaults. */
    public CompletableFuture<Void> clearPolicy(String service) {
        return policy(SetPolicyRequest.newBuilder().setService(service));
    }

    private CompletableFuture<Void> policy(SetPolicyRequest.Builder change) {
        return calls.mutation(
                        DiscoveryGrpc.getSetPolicyMethod(),
                        operation -> {
                            SetPolicyRequest.Builder request = change.clone().setNamespace(calls.namespace());
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        SetPolicyResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Deletes a service and its policy. Fails with SERVICE_IN_USE if it has instances, fails over, or is a standby. */
    public CompletableFuture<Void> forget(String service) {
        return calls.mutation(
                        DiscoveryGrpc.getForgetServiceMethod(),
                        operation -> {
                            ForgetServiceRequest.Builder request = ForgetServiceRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .setService(service);
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        ForgetServiceResponse::getHeader)
                .thenApply(response -> null);
    }

    /** Returns the instances that match a query. */
    public CompletableFuture<ServiceState> resolve(ServiceQuery query) {
        ResolveRequest request =
                query.request().toBuilder().setNamespace(calls.namespace()).build();
        return resolve(request)
                .exceptionallyCompose(failure -> {
                    boolean tooLarge = GrpcErrors.fromGrpc(failure).code() == ErrorCode.RESULT_TOO_LARGE;
                    return tooLarge && request.getLimit() == 0
                            ? pages(request.toBuilder().setLimit(Limits.SERVICE_INSTANCES), null)
                            : CompletableFuture.failedFuture(failure);
                })
                .thenApply(response -> state(request.getService(), response));
    }

    private CompletableFuture<ResolveResponse> resolve(ResolveRequest request) {
        return calls.repeatable(DiscoveryGrpc.getResolveMethod(), request, ResolveResponse::getHeader);
    }

    /** Reads all pages and merges them into one response, whose other fields are those of the last page. */
    private CompletableFuture<ResolveResponse> pages(ResolveRequest.Builder next, @Nullable ResolveResponse before) {
        return resolve(next.build()).thenCompose(page -> {
            ResolveResponse known = before == null
                    ? page
                    : page.toBuilder()
                            .clearInstances()
                            .addAllInstances(before.getInstancesList())
                            .addAllInstances(page.getInstancesList())
                            .build();
            if (!page.getMore()) {
                return CompletableFuture.completedFuture(known);
            }
            Instance last = page.getInstances(page.getInstancesCount() - 1).getInstance();
            next.setAfter(InstanceRef.newBuilder().setNode(last.getNode()).setId(last.getId()));
            return pages(next, known);
        });
    }

    private static ServiceState state(String service, ResolveResponse response) {
        List<ServiceInstance> instances = new ArrayList<>(response.getInstancesCount());
        response.getInstancesList().forEach(state -> instances.add(new ServiceInstance(state)));
        return new ServiceState(
                service,
                response.getHeader().getRevision(),
                response.getKnown(),
                instances,
                response.getProtected(),
                false,
                response.getLastChangeRevision());
    }

    /** Lists the names of the namespace's services, sorted. */
    public CompletableFuture<List<String>> names() {
        return names("", new ArrayList<>(), false);
    }

    /** Like {@link #names()}, but leaves out the services that the caller may not read, instead of failing. */
    @Internal
    public CompletableFuture<List<String>> readableNames() {
        return names("", new ArrayList<>(), true);
    }

    private CompletableFuture<List<String>> names(String after, List<String> found, boolean readableOnly) {
        return calls.repeatable(
                        DiscoveryGrpc.getListServicesMethod(),
                        ListServicesRequest.newBuilder()
                                .setNamespace(calls.namespace())
                                .setRead(calls.freshness())
                                .setAfter(after)
                                .setReadableOnly(readableOnly)
                                .build(),
                        ListServicesResponse::getHeader)
                .thenCompose(page -> {
                    for (ServiceSummary summary : page.getServicesList()) {
                        found.add(summary.getService());
                    }
                    return page.getMore()
                            ? names(found.get(found.size() - 1), found, readableOnly)
                            : CompletableFuture.completedFuture(List.copyOf(found));
                });
    }

    /** Watches one service, which need not exist yet. */
    public ServiceWatch watch(String service, ServiceListener listener) {
        return follow(service, /* withReserve= */ false, listener);
    }

    ResumableServiceWatch follow(String service, boolean withReserve, ServiceListener listener) {
        Path directory = lastKnown;
        return new ResumableServiceWatch(
                        calls,
                        WatchServicesRequest.newBuilder()
                                .setService(service)
                                .setWithReserve(withReserve)
                                .build(),
                        listener,
                        directory == null
                                ? null
                                : new ServiceCacheFile(directory, calls.namespace(), service).addTo(calls.caches()))
                .start();
    }

    @Nullable
    ServiceCacheFile policyFile(String service) {
        return lastKnown == null
                ? null
                : ServiceCacheFile.ofPolicy(lastKnown, calls.namespace(), service)
                        .addTo(calls.caches());
    }

    /** Watches all services of the namespace with all their instances. */
    public ServiceWatch watchAll(ServiceListener listener) {
        return new ResumableServiceWatch(
                        calls,
                        WatchServicesRequest.newBuilder().setAllInstances(true).build(),
                        listener,
                        null)
                .start();
    }

    /** Watches the list of services, without their instances. */
    public ServiceWatch watchNames(ServiceListener listener) {
        return new ResumableServiceWatch(
                        calls, WatchServicesRequest.newBuilder().setNames(true).build(), listener, null)
                .start();
    }

    /** Like {@link #watchNames}, but leaves out the services that the caller may not read. */
    @Internal
    public ServiceWatch watchReadableNames(ServiceListener listener) {
        return new ResumableServiceWatch(
                        calls,
                        WatchServicesRequest.newBuilder()
                                .setNames(true)
                                .setReadableOnly(true)
                                .build(),
                        listener,
                        null)
                .start();
    }

    /** Creates a load balancer for a service. Close it after use. */
    public ServiceBalancer balancer(String service, BalancerOptions options) {
        return new ServiceBalancer(this, calls, service, options);
    }

    private static InstanceRef ref(String service, String node, String id) {
        return InstanceRef.newBuilder()
                .setService(service)
                .setNode(node)
                .setId(id)
                .build();
    }
}
