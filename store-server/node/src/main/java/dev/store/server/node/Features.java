package dev.store.server.node;

import dev.store.server.backup.BackupFeature;
import dev.store.server.configuration.ConfigurationFeature;
import dev.store.server.configuration.delivery.spring.SpringAdapter;
import dev.store.server.consul.ConsulAdapter;
import dev.store.server.discovery.DiscoveryFeature;
import dev.store.server.dns.DnsAdapter;
import dev.store.server.etcd.EtcdAdapter;
import dev.store.server.eureka.EurekaAdapter;
import dev.store.server.events.EventsFeature;
import dev.store.server.kernel.grpc.NodeStatusReporter;
import dev.store.server.kernel.module.Product;
import dev.store.server.keys.KeysFeature;
import dev.store.server.mesh.TrafficFeature;
import dev.store.server.mesh.xds.XdsAdapter;
import dev.store.server.nacos.NacosAdapter;
import dev.store.server.node.console.JsonAdapter;
import dev.store.server.node.runtime.ServerVersion;
import dev.store.server.regions.RegionsFeature;
import dev.store.server.zookeeper.ZooKeeperAdapter;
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
                    new ZooKeeperAdapter(),
                    new NacosAdapter()));

    private Features() {}
}
