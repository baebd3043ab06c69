package dev.store.server.discovery;

import dev.store.api.error.StoreException;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.WatchServicesRequest;
import dev.store.server.discovery.check.ActiveChecks;
import dev.store.server.discovery.check.AliasChecks;
import dev.store.server.discovery.check.CheckProber;
import dev.store.server.discovery.directory.InstanceWriter;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.failover.FailoverController;
import dev.store.server.discovery.failover.FailoverPolicies;
import dev.store.server.discovery.prometheus.AutoscalingRoute;
import dev.store.server.discovery.prometheus.ScrapeTargets;
import dev.store.server.discovery.regions.CopyProgress;
import dev.store.server.discovery.regions.FailoverTargets;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.registry.Heartbeats;
import dev.store.server.discovery.registry.InstanceReaper;
import dev.store.server.discovery.registry.LeftoverExpiry;
import dev.store.server.discovery.registry.OperatorChanges;
import dev.store.server.discovery.registry.RegistryWriter;
import dev.store.server.discovery.registry.ServiceRegistry;
import dev.store.server.discovery.request.ActiveCheckValidator;
import dev.store.server.discovery.request.ChecksSettings;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.discovery.view.ServiceViewDirectory;
import dev.store.server.kernel.concurrent.HostResolver;
import dev.store.server.kernel.concurrent.NodeThreads;
import dev.store.server.kernel.concurrent.RetentionClock;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.Ports;
import dev.store.server.kernel.module.ServerContext;
import dev.store.server.kernel.module.ServerModule;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.Sweep;
import dev.store.server.kernel.subscription.Topic;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The server module for service discovery. */
public final class DiscoveryModule implements ServerModule {
    private final ServiceView view = new ServiceView();
    private final HostResolver names = new HostResolver(InetAddress::getAllByName, System::nanoTime);

    private volatile @Nullable ServiceWatches watches;
    private volatile @Nullable ServiceRegistry registry;

    private final RegionView regions;
    private final CopyProgress progress;

    /** @param region the name of this cluster in links with other regions; empty if it has none */
    public DiscoveryModule(String region) {
        this.regions = new RegionView(region);
        this.progress = new CopyProgress(regions, System::nanoTime, System::currentTimeMillis);
    }

    /** The links to other regions, and what is copied from them. */
    public RegionView regions() {
        return regions;
    }

    /** How current the copies from other regions are. */
    public CopyProgress progress() {
        return progress;
    }

    public ServiceView view() {
        return view;
    }

    /** A read-only view of services and instances for other modules. */
    public ServiceDirectory known() {
        return new ServiceViewDirectory(view);
    }

    /** Write access for the jobs of other modules. Available once the module is open. */
    public InstanceWriter writer() {
        return new RegistryWriter(Objects.requireNonNull(registry));
    }

    /** Plans and makes the changes of operators. Available once the module is open. */
    public OperatorChanges operatorChanges() {
        return new OperatorChanges(Objects.requireNonNull(registry));
    }

    @Override
    public List<RecordView> views() {
        return List.of(view, regions);
    }

    @Override
    public void open(ServerContext context, Ports ports) {
        ServiceRegistry registry = new ServiceRegistry(context.replica(), context.records(), view);
        this.registry = registry;
        ActiveCheckValidator checks =
                new ActiveCheckValidator(context.settings().get(ChecksSettings.class));

        startJobs(context, registry);
        DiscoveryService service = new DiscoveryService(
                registry,
                new Heartbeats(context.replica(), registry, context.headers()),
                context.headers(),
                checks,
                context.authorizer(),
                new FailoverPolicies(new FailoverTargets(regions, known())));
        ServiceWatches opened = new ServiceWatches(
                view, watchSources(context), context.threads().watches());
        view.follow(opened);
        watches = opened;
        ports.topics()
                .add(
                        SubscriptionCommand.CommandCase.SERVICES,
                        new Topic<>(
                                SubscriptionCommand::getServices,
                                WatchServicesRequest::getNamespace,
                                DiscoveryGrpc.getWatchServicesMethod(),
                                ServiceWatches.PERMISSION,
                                opened::open));
        ports.http().add(new ScrapeTargets(known())).add(new AutoscalingRoute(known()));
        ports.grpc().add(service.bound(opened, context.threads().watches()));
    }

    private ServiceWatches.Sources watchSources(ServerContext context) {
        return new ServiceWatches.Sources(
                context.records()::reached,
                revision -> context.records()
                        .fresh(ReadOptions.newBuilder()
                                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                                .setAtLeastRevision(revision)
                                .build()),
                context.quotas()::watch,
                (delay, action) -> {
                    var _ = context.threads().timer().schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
                },
                (caller, service) -> DiscoveryService.mayRead(context.authorizer(), caller, service),
                regions);
    }

    private void startJobs(ServerContext context, ServiceRegistry registry) {
        NodeThreads threads = context.threads();
        RetentionClock clock = threads.retentionClock();
        InstanceReaper reaper = new InstanceReaper(
                context.replica(), registry, context.settings().limits().leaseExtension(), clock::nanoTime);
        threads.every(Duration.ofMillis(250), "instances", reaper::run);
        context.everyOnLeader(Duration.ofMillis(250), "aliases", new AliasChecks(registry)::run);
        for (LeftoverExpiry expiry : LeftoverExpiry.of(view)) {
            threads.every(
                    Duration.ofSeconds(1),
                    "leftovers",
                    new Sweep(
                            "leftovers",
                            () -> expiry.run(context.replica().info(), context.records(), clock.nanoTime())));
        }
        FailoverController failover = new FailoverController(view, context.records());
        context.everyOnLeader(
                FailoverController.INTERVAL,
                "failover",
                () -> failover.run(context.replica().term(), System.nanoTime()));
        threads.every(Duration.ofSeconds(1), "outputs", registry::writeLateOutputs);
        threads.every(Duration.ofSeconds(1), "instance cache", () -> view.trimCache(System.nanoTime()));
        ChecksSettings checks = context.settings().get(ChecksSettings.class);
        if (checks.enabled()) {
            CheckProber prober = new CheckProber(checks.allowed(), threads.eventLoops(), names);
            ActiveChecks active =
                    new ActiveChecks(context.replica(), context.members(), registry, prober, threads.timer());
            threads.every(Duration.ofSeconds(1), "checks", active::run);
        }
    }

    @Override
    public void measure(MetricsCollector metrics) {
        view.measure(metrics);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        Objects.requireNonNull(watches).closeAll(cause);
    }

    @Override
    public void stop() {
        if (watches != null) {
            watches.stop();
        }
    }

    @Override
    public void close() {
        names.close();
    }
}
