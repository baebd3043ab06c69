package dev.store.server;

import dev.store.server.service.access.AccessFace;
import dev.store.server.service.audit.AuditFace;
import dev.store.server.service.configuration.ConfigFace;
import dev.store.server.compat.consul.ConsulFace;
import dev.store.server.service.discovery.DiscoveryFace;
import dev.store.server.compat.dns.DnsFace;
import dev.store.server.core.grpc.NodeThreads;
import dev.store.server.compat.etcd.EtcdFace;
import dev.store.server.compat.eureka.EurekaFace;
import dev.store.server.core.module.Face;
import dev.store.server.service.kv.KeysFace;
import dev.store.server.service.locks.LockFace;
import dev.store.server.service.maintenance.MaintenanceFace;
import dev.store.server.compat.spring.SpringFace;
import dev.store.server.core.traffic.PolicyPublication;
import dev.store.server.core.traffic.PolicyRule;
import dev.store.server.core.traffic.PolicyView;
import dev.store.server.service.quota.TenantFace;
import dev.store.server.service.traffic.TrafficFace;
import dev.store.server.compat.xds.XdsFace;
import java.util.List;

/** The faces that each node has. */
final class Faces {
    private Faces() {}

    static List<Face> of(NodeThreads threads) {
        PolicyRule traffic = new PolicyRule(ConfigFace.trees());
        PolicyView policies = new PolicyView(traffic);
        DiscoveryFace services = new DiscoveryFace(threads.watches());
        return List.of(
                new KeysFace(),
                new MaintenanceFace(),
                services,
                new ConfigFace(List.of(new PolicyPublication(traffic, policies, services.known()))),
                new TrafficFace(traffic, policies, services.known(), threads.watches()),
                new LockFace(),
                new AccessFace(),
                new AuditFace(),
                new TenantFace(),
                new EtcdFace(),
                new ConsulFace(services.known()),
                new SpringFace(),
                new EurekaFace(services.known()),
                new DnsFace(services.known()),
                new XdsFace(services.known(), policies, threads.watches()));
    }
}
