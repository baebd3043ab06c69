package dev.store.server.dns;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.raft.ReplicaInfo;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.settings.Endpoint;
import java.util.List;

/** Presents the voting members of the cluster as the instances of a service, at their Raft addresses, as Consul does with its servers. */
final class DnsMembers {
    private DnsMembers() {}

    static ResolvedService asService(List<ReplicaInfo.MemberAddress> members) {
        List<InstanceState> instances = members.stream()
                .filter(member -> !member.learner() && !member.raftEndpoint().isEmpty())
                .map(DnsMembers::instance)
                .toList();
        return new ResolvedService(
                DnsNameLookup.SERVERS, 0, ServicePolicy.getDefaultInstance(), 0, false, instances, instances);
    }

    private static InstanceState instance(ReplicaInfo.MemberAddress member) {
        Endpoint endpoint = Endpoint.parse(member.raftEndpoint());
        return InstanceState.newBuilder()
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .setFromInterface("consul")
                .setInstance(Instance.newBuilder()
                        .setService(DnsNameLookup.SERVERS)
                        .setNode(endpoint.host())
                        .setId(member.name())
                        .putAdapterFields(Instances.CONSUL_ADDRESS, "")
                        .setAddress(endpoint.host())
                        .addPorts(Port.newBuilder().setNumber(endpoint.port())))
                .build();
    }
}
