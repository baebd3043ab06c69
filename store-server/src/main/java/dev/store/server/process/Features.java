package dev.store.server.process;

import dev.store.server.compat.consul.ConsulAdapter;
import dev.store.server.compat.dns.DnsAdapter;
import dev.store.server.compat.etcd.EtcdAdapter;
import dev.store.server.compat.eureka.EurekaAdapter;
import dev.store.server.compat.spring.SpringAdapter;
import dev.store.server.compat.xds.XdsAdapter;
import dev.store.server.compat.zookeeper.ZooKeeperAdapter;
import dev.store.server.console.JsonAdapter;
import dev.store.server.core.grpc.NodeStatusReporter;
import dev.store.server.core.module.Product;
import dev.store.server.process.runtime.ServerVersion;
import dev.store.server.service.backup.BackupFeature;
import dev.store.server.service.configuration.ConfigurationFeature;
import dev.store.server.service.discovery.DiscoveryFeature;
import dev.store.server.service.events.EventsFeature;
import dev.store.server.service.kv.KeysFeature;
import dev.store.server.service.regions.RegionsFeature;
import dev.store.server.service.traffic.TrafficFeature;
import java.util.List;

/** The list of all features. No other class knows them all. */
public final class Features {
    public static final Product ALL = new Product(
            new NodeStatusReporter.Build(ServerVersion.current(), ServerVersion.commit()),
            List.of(
                    new KeysFeature(),
                    new DiscoveryFeature(),
                    new ConfigurationFeature(),
                    new TrafficFeature(),
                    new RegionsFeature(),
                    new BackupFeature(),
                    new EventsFeature(),
                    new JsonAdapter(),
                    new EtcdAdapter(),
                    new ConsulAdapter(),
                    new SpringAdapter(),
                    new EurekaAdapter(),
                    new DnsAdapter(),
                    new XdsAdapter(),
                    new ZooKeeperAdapter()));

    private Features() {}
}
