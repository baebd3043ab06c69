package dev.store.server.process.node;

import dev.store.server.compat.consul.ConsulModule;
import dev.store.server.compat.dns.DnsModule;
import dev.store.server.compat.etcd.EtcdModule;
import dev.store.server.compat.eureka.EurekaModule;
import dev.store.server.compat.spring.SpringModule;
import dev.store.server.compat.xds.XdsModule;
import dev.store.server.compat.zookeeper.ZooKeeperModule;
import dev.store.server.console.ConsoleModule;
import dev.store.server.core.concurrent.NodeThreads;
import dev.store.server.core.gateway.GatewayCertificates;
import dev.store.server.core.gateway.GatewayParser;
import dev.store.server.core.gateway.GatewayPublication;
import dev.store.server.core.gateway.GatewayView;
import dev.store.server.core.module.ServerModule;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.regions.CopiedData;
import dev.store.server.core.regions.CopyProgress;
import dev.store.server.core.regions.ImportId;
import dev.store.server.core.regions.RegionView;
import dev.store.server.core.subscription.SubscribedClients;
import dev.store.server.core.traffic.PolicyParser;
import dev.store.server.core.traffic.PolicyPublication;
import dev.store.server.core.traffic.PolicyView;
import dev.store.server.service.access.AccessModule;
import dev.store.server.service.audit.AuditModule;
import dev.store.server.service.backup.BackupModule;
import dev.store.server.service.configuration.ConfigModule;
import dev.store.server.service.discovery.DiscoveryModule;
import dev.store.server.service.events.EventsModule;
import dev.store.server.service.imports.ImportModule;
import dev.store.server.service.kv.KvModule;
import dev.store.server.service.locks.LockModule;
import dev.store.server.service.maintenance.MaintenanceModule;
import dev.store.server.service.quota.QuotaModule;
import dev.store.server.service.regions.RegionsModule;
import dev.store.server.service.subscription.SubscriptionModule;
import dev.store.server.service.subscription.Topics;
import dev.store.server.service.traffic.GatewayModule;
import dev.store.server.service.traffic.TrafficModule;
import dev.store.server.settings.Adapter;
import dev.store.server.settings.AdapterSettings;
import dev.store.server.settings.ServerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Creates the modules of a node. The classes of a disabled adapter are never loaded. */
public final class BuiltInModules {
    private BuiltInModules() {}

    public static List<ServerModule> of(NodeThreads threads, ServerSettings settings) {

        PolicyParser traffic = new PolicyParser(ConfigModule.trees());
        PolicyView policies = new PolicyView(traffic);
        RegionView regions = new RegionView(settings.cluster().region().orElse(""));
        CopyProgress progress = new CopyProgress(regions, System::nanoTime, System::currentTimeMillis);
        DiscoveryModule services = new DiscoveryModule(regions, progress);
        ServiceDirectory called = services.known().forCallers();
        GatewayParser gateway = new GatewayParser(ConfigModule.trees());
        GatewayView gateways = new GatewayView(gateway);
        GatewayCertificates certificates = new GatewayCertificates();
        ConfigModule config = new ConfigModule(
                List.of(
                        new PolicyPublication(
                                traffic, policies, services.known(), gateways::claimHeaders, certificates::aliases),
                        new GatewayPublication(gateway, gateways, certificates, policies, services.known())),
                regions);
        SubscribedClients subscribers = new SubscribedClients();
        TrafficModule routing = new TrafficModule(traffic, policies, called, subscribers);
        ImportModule imports = new ImportModule();
        BackupModule backup = new BackupModule();
        List<ServerModule> modules = new ArrayList<>(List.of(
                new KvModule(),
                new MaintenanceModule(backup::control),
                services,
                config,
                routing,
                new SubscriptionModule(
                        () -> new Topics(services.topic(), routing.topic(), config.topic()), subscribers),
                new GatewayModule(gateway, gateways, policies, called),
                new RegionsModule(regions, progress, services.known(), () -> copies(services, config)),
                new LockModule(),
                new AccessModule(),
                new AuditModule(),
                new QuotaModule(),
                imports,
                backup,
                new EventsModule()));
        modules.addAll(adapters(settings.adapters(), adapter -> switch (adapter) {
            case ETCD -> new EtcdModule();
            case CONSUL -> new ConsulModule(services.known(), regions);
            case EUREKA -> new EurekaModule(services.known());
            case SPRING -> new SpringModule();
            case DNS -> new DnsModule(services.known(), regions);
            case XDS -> new XdsModule(called, policies, gateways, certificates, threads.watches());
            case JSON -> new ConsoleModule();
            case ZOOKEEPER ->
                new ZooKeeperModule(settings.zookeeper(), services.known(), services::writer, imports::serveZnodes);
        }));
        if (!settings.adapters().isEnabled(Adapter.XDS)) {
            modules.add(new DisabledXds(certificates));
        }
        return modules;
    }

    private static Map<ImportId.Part, CopiedData> copies(DiscoveryModule services, ConfigModule config) {
        return Map.of(ImportId.Part.SERVICES, services.copies(), ImportId.Part.CONFIGURATION, config.copies());
    }

    private static List<ServerModule> adapters(AdapterSettings settings, Function<Adapter, ServerModule> create) {
        return Stream.of(Adapter.values())
                .map(adapter -> settings.isEnabled(adapter) ? create.apply(adapter) : new DisabledAdapter(adapter))
                .toList();
    }
}
