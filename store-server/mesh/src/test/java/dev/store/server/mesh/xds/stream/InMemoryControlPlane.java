package dev.store.server.mesh.xds.stream;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.CanaryVersion;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.mesh.gateway.GatewayParser;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.xds.ScriptedClient;
import dev.store.server.mesh.xds.resource.HostAddresses;
import dev.store.server.mesh.xds.resource.InstanceTls;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.ServiceOutline;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import dev.store.server.mesh.xds.v3.DeltaDiscoveryResponse;
import dev.store.server.mesh.xds.v3.DiscoveryRequest;
import dev.store.server.mesh.xds.v3.DiscoveryResponse;
import dev.store.server.mesh.xds.v3.Listener;
import dev.store.server.testing.FakeResponseObserver;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory xDS control plane without a member. Everything runs on the test's thread, and the test controls the
 * clock.
 */
final class InMemoryControlPlane implements ServiceDirectory, TrafficPolicies, XdsContext.Freshness {
    static final String NAMESPACE = "default";

    private final NavigableMap<String, ResolvedService> services = new TreeMap<>();
    final XdsClientRegistry registry;
    private final XdsContext context;
    private long revision;
    private long nanos = 1;

    /** Completes the reads that need a revision which this member has not reached. */
    final CompletableFuture<Long> caughtUp = new CompletableFuture<>();

    /**
     * Creates the control plane.
     *
     * @param maxSubscriptions the maximum number of subscriptions of all clients together
     */
    InMemoryControlPlane(long maxSubscriptions) {
        ServiceOutline outline = new ServiceOutline(this, this);
        registry = new XdsClientRegistry(outline, Runnable::run, maxSubscriptions);
        HostResolver resolver = new HostResolver(
                name -> {
                    throw new UnknownHostException(name);
                },
                () -> nanos);
        context = new XdsContext(
                "n1",
                new XdsResourceCache(
                        this, this, new HostAddresses(resolver, serviceKey -> {}), outline, new InstanceTls("none")),
                registry,
                new GatewayView(new GatewayParser((group, name, type, content) -> null)),
                new ProxySecrets(null, Authorizer.open()),
                new NackMetrics(),
                this,
                Authorizer.open(),
                () -> 1,
                () -> nanos);
    }

    /** Connects a client that has not sent a request yet. */
    SotwStream connect(FakeResponseObserver<DiscoveryResponse> call) {
        SotwStream stream = new SotwStream(Caller.anonymous("", AdsService.XDS), call, context, Runnable::run);
        stream.start();
        return stream;
    }

    /** Connects a client that subscribes to the endpoints of services. */
    SotwStream connect(FakeResponseObserver<DiscoveryResponse> call, String... names) {
        SotwStream stream = connect(call);
        stream.onNext(DiscoveryRequest.newBuilder()
                .setNode(ScriptedClient.node("test"))
                .setTypeUrl(ResourceKind.ENDPOINTS.url())
                .addAllResourceNames(List.of(names))
                .build());
        return stream;
    }

    /** Connects a delta client that has not sent a request yet. */
    DeltaStream connectDelta(FakeResponseObserver<DeltaDiscoveryResponse> call) {
        DeltaStream stream = new DeltaStream(Caller.anonymous("", AdsService.XDS), call, context, Runnable::run);
        stream.start();
        return stream;
    }

    /** Moves the only instance of a service to another port. */
    void change(String service, int port) {
        InstanceState instance = InstanceState.newBuilder()
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .setInstance(Instance.newBuilder()
                        .setAddress("10.0.0.1")
                        .addPorts(Port.newBuilder().setNumber(port)))
                .build();
        revision++;
        services.put(
                service,
                new ResolvedService(
                        service,
                        revision,
                        ServicePolicy.getDefaultInstance(),
                        30,
                        false,
                        List.of(instance),
                        List.of(instance)));
        registry.changed(NAMESPACE, Set.of(service));
    }

    void remove(String service) {
        revision++;
        services.remove(service);
        registry.changed(NAMESPACE, Set.of(service));
    }

    void advanceClock(Duration time) {
        nanos += time.toNanos();
        registry.tick();
    }

    /** Whether any subscriber of the service is still registered. */
    boolean hasSubscribers(String service) {
        return registry.hasSubscribers(new ServiceKey(NAMESPACE, service));
    }

    @Override
    public long reached() {
        return revision;
    }

    @Override
    public CompletableFuture<Long> atLeast(long wanted) {
        return wanted > revision ? caughtUp : CompletableFuture.completedFuture(revision);
    }

    @Override
    public @Nullable ResolvedService service(String namespace, String name) {
        return services.get(name);
    }

    @Override
    public NavigableSet<String> names(String namespace) {
        return services.navigableKeySet();
    }

    @Override
    public Set<String> namespaces() {
        return Set.of(NAMESPACE);
    }

    @Override
    public void addListener(ChangeListener changes) {}

    @Override
    public @Nullable TrafficVersion policy(String namespace, String service) {
        return null;
    }

    @Override
    public NavigableMap<String, TrafficVersion> policies(String namespace) {
        return new TreeMap<>();
    }

    @Override
    public Map<String, CanaryVersion<TrafficVersion>> canaries(String namespace) {
        return Map.of();
    }

    @Override
    public void listen(Listener listener) {}
}
