package dev.store.server.service.discovery;

import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.server.core.concurrent.HostResolver;
import dev.store.server.core.concurrent.NodeThreads;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.module.Ports;
import dev.store.server.core.module.ServerContext;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.FeatureLevelCheck;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.service.discovery.check.ActiveChecks;
import dev.store.server.service.discovery.check.AliasChecks;
import dev.store.server.service.discovery.check.CheckProber;
import dev.store.server.service.discovery.registry.Heartbeats;
import dev.store.server.service.discovery.registry.InstanceReaper;
import dev.store.server.service.discovery.registry.ServiceRegistry;
import dev.store.server.service.discovery.request.ActiveCheckValidator;
import dev.store.server.service.discovery.request.UpgradeValidator;
import dev.store.server.service.discovery.view.ServiceView;
import dev.store.server.service.discovery.view.SharedServices;
import dev.store.server.settings.ChecksSettings;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/** The server module for service discovery. */
public final class DiscoveryModule implements ServerModule {
    private final ServiceWatches watches;
    private final ServiceView view;
    private final HostResolver names = new HostResolver(InetAddress::getAllByName, System::nanoTime);

    /**
     * @param executor runs the tasks of watches
     */
    public DiscoveryModule(Executor executor) {
        watches = new ServiceWatches(executor);
        view = new ServiceView(watches);
    }

    /** A read-only view of services and instances for other modules. */
    public ServiceDirectory known() {
        return new SharedServices(view);
    }

    @Override
    public List<RecordView> views() {
        return List.of(view);
    }

    @Override
    public void open(ServerContext core, Ports ports) {
        ServiceRegistry registry = new ServiceRegistry(core.replica(), core.records(), view);
        ActiveCheckValidator checks = new ActiveCheckValidator(core.settings().checks());
        UpgradeValidator upgrade = new UpgradeValidator(
                new FeatureLevelCheck(core.replica(), core.records(), FeatureLevel.ADAPTER_PARITY));
        startJobs(core, registry);
        DiscoveryService service = new DiscoveryService(
                registry,
                new Heartbeats(core.replica(), registry, core.headers()),
                core.headers(),
                instance -> {
                    checks.check(instance);
                    return upgrade.check(instance);
                },
                core.authorizer());
        ports.grpc()
                .add(service.bound(
                        watches,
                        new ServiceWatches.Sources(view, core.records(), core.records()::reached),
                        core.quotas()));
    }

    private void startJobs(ServerContext core, ServiceRegistry registry) {
        NodeThreads threads = core.threads();
        InstanceReaper reaper = new InstanceReaper(core.replica(), registry, System::nanoTime);
        threads.every(Duration.ofMillis(250), "instances", reaper::run);
        core.everyOnLeader(Duration.ofMillis(250), "aliases", new AliasChecks(registry)::run);
        threads.every(Duration.ofSeconds(1), "outputs", registry::writeLateOutputs);
        ChecksSettings checks = core.settings().checks();
        if (checks.enabled()) {
            CheckProber probes = new CheckProber(checks.allowed(), threads.eventLoops(), names);
            ActiveChecks active = new ActiveChecks(core.replica(), core.members(), registry, probes, threads.timer());
            threads.every(Duration.ofSeconds(1), "checks", active::run);
        }
    }

    @Override
    public void measure(MetricsCollector metrics) {
        view.measure(metrics);
    }

    @Override
    public void onLeaderLost(StoreException cause) {
        watches.closeAll(cause);
    }

    @Override
    public void stop() {
        watches.stop();
    }

    @Override
    public void close() {
        names.close();
    }
}
