package dev.store.server.mesh.xds;

import dev.store.api.error.StoreException;
import dev.store.raft.access.AccessTable;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.tls.ProxyCertificates;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.traffic.CallerSource;
import dev.store.server.mesh.xds.resource.HostAddresses;
import dev.store.server.mesh.xds.resource.InstanceTls;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ServiceOutline;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import dev.store.server.mesh.xds.rollout.ClusterRollout;
import dev.store.server.mesh.xds.rollout.MemberRollout;
import dev.store.server.mesh.xds.stream.AdsService;
import dev.store.server.mesh.xds.stream.AdsStream;
import dev.store.server.mesh.xds.stream.LoadReports;
import dev.store.server.mesh.xds.stream.NackMetrics;
import dev.store.server.mesh.xds.stream.RecordFreshness;
import dev.store.server.mesh.xds.stream.XdsClientRegistry;
import dev.store.server.mesh.xds.stream.XdsContext;
import dev.store.server.mesh.xds.telemetry.ProxyScrapeTargets;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The server module that is the xDS control plane for proxies and gRPC applications. */
public final class XdsModule implements ServerModule {
    private static final Duration ADDRESS_REFRESH_INTERVAL = Duration.ofSeconds(30);
    private static final Duration PERMISSION_POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(5);

    private final ServiceDirectory services;
    private final TrafficPolicies policies;
    private final GatewayView gateways;
    private final GatewayCertificates gatewayCertificates;
    private final HostResolver names = new HostResolver(InetAddress::getAllByName, System::nanoTime);
    private final NackMetrics nacks = new NackMetrics();
    private final ServiceOutline outline;
    private final XdsClientRegistry registry;
    private final LoadReports reports;
    private volatile @Nullable ProxyCertificates certificates;

    /**
     * Creates the module.
     *
     * @param executor runs the pumps of the clients' streams
     */
    public XdsModule(
            ServiceDirectory services,
            TrafficPolicies policies,
            GatewayView gateways,
            GatewayCertificates gatewayCertificates,
            Executor executor) {
        this.gateways = gateways;
        this.gatewayCertificates = gatewayCertificates;
        this.services = services;
        this.policies = policies;
        outline = new ServiceOutline(services, policies);
        registry = new XdsClientRegistry(outline, executor);
        reports = new LoadReports(executor);
    }

    @Override
    public void open(ServerContext serverContext, Ports ports) {
        services.addListener(registry);
        policies.listen(registry);
        gateways.listen(namespace -> registry.changed(new ResourceName.ServiceKey(namespace, "")));
        HostAddresses addresses = new HostAddresses(names, registry::changed);
        serverContext
                .threads()
                .every(ADDRESS_REFRESH_INTERVAL, "addresses", () -> addresses.refresh(this::subscribedService));
        serverContext.threads().every(TICK_INTERVAL, "unused xDS resources", registry::tick);
        pollPermissions(serverContext);
        ProxyCertificates proxyCertificates =
                ProxyCertificates.open(serverContext.settings().tls());
        if (proxyCertificates != null) {
            // Besides its secrets, the clusters of a proxy depend on whether it has a certificate.
            proxyCertificates.onChange(registry::replaced);
            certificates = proxyCertificates;
            gatewayCertificates.use(proxyCertificates);
            gatewayCertificates.checkRenewals(gateways);
        }
        InstanceTls instanceTls =
                new InstanceTls(serverContext.settings().tls().proxies().instanceCa());
        XdsContext context = new XdsContext(
                serverContext.settings().node().name(),
                new XdsResourceCache(services, policies, addresses, outline, instanceTls),
                registry,
                gateways,
                new ProxySecrets(proxyCertificates, serverContext.authorizer()),
                nacks,
                new RecordFreshness(serverContext.records()),
                serverContext.authorizer(),
                System::currentTimeMillis,
                System::nanoTime);
        ports.grpc()
                .add(new AdsService(context, serverContext.threads().watches()))
                .add(reports);
        addAdministration(serverContext, ports);
        ports.http().add(new ProxyScrapeTargets());
    }

    /** The xDS clients as the callers of services. */
    CallerSource callers() {
        return (namespace, service, found) -> registry.all()
                .forEach(stream -> stream.status()
                        .asCallerOf(new ResourceName.ServiceKey(namespace, service))
                        .ifPresent(found));
    }

    private @Nullable ResolvedService subscribedService(ResourceName.ServiceKey key) {
        return registry.hasSubscribers(key) ? services.service(key.namespace(), key.service()) : null;
    }

    /** Adds the service behind {@code store xds}, and the peer service that it calls on the other members. */
    private void addAdministration(ServerContext serverContext, Ports ports) {
        ClientSurvey survey = new ClientSurvey(serverContext.replica(), serverContext.members()::channel);
        MemberRollout own = new MemberRollout(
                registry,
                serverContext.records(),
                policies,
                gateways,
                serverContext.threads().watches());
        ClusterRollout rollout = new ClusterRollout(
                request -> survey.queryAsync(() -> own.status(request), stub -> stub.localRollout(request)),
                serverContext.records(),
                serverContext.authorizer(),
                serverContext.headers());
        ClientList clients = new ClientList(registry, own);
        ports.grpc()
                .add(new XdsService(
                        clients,
                        survey,
                        serverContext.authorizer(),
                        serverContext.headers(),
                        serverContext.replica(),
                        rollout))
                .addInternal(clients);
    }

    /**
     * Polls the access table. A client's resources depend on its permissions, which change without any change to
     * services.
     */
    private void pollPermissions(ServerContext serverContext) {
        AtomicReference<AccessTable> seen =
                new AtomicReference<>(serverContext.authorizer().table());
        serverContext.threads().every(PERMISSION_POLL_INTERVAL, "xDS client permissions", () -> {
            AccessTable now = serverContext.authorizer().table();
            if (seen.getAndSet(now) != now) {
                registry.replaced();
            }
        });
    }

    @Override
    public List<String> problems() {
        ProxyCertificates proxyCertificates = certificates;
        List<String> problems = new ArrayList<>(proxyCertificates == null ? List.of() : proxyCertificates.problems());
        problems.addAll(gatewayCertificates.problems(gateways));
        problems.addAll(ClientList.summarizeRejections(registry));
        return problems;
    }

    @Override
    public void measure(MetricsCollector metrics) {
        metrics.gauge(
                "store_xds_clients",
                "xDS clients connected to this member.",
                registry.all().size());
        metrics.gauge("store_xds_resources", "Resource subscriptions of all xDS clients.", registry.resources());
        nacks.measure(metrics);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        stop();
    }

    @Override
    public void stop() {
        registry.all().forEach(AdsStream::stop);
        reports.stop();
    }

    @Override
    public void close() {
        names.close();
        ProxyCertificates proxyCertificates = certificates;
        if (proxyCertificates != null) {
            proxyCertificates.close();
        }
    }
}
