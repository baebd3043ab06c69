package dev.store.server.mesh.xds.resource;

import com.google.protobuf.UInt32Value;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.mesh.policy.PortProtocols;
import dev.store.server.mesh.xds.v3.Address;
import dev.store.server.mesh.xds.v3.ClusterLoadAssignment;
import dev.store.server.mesh.xds.v3.Endpoint;
import dev.store.server.mesh.xds.v3.LbEndpoint;
import dev.store.server.mesh.xds.v3.Locality;
import dev.store.server.mesh.xds.v3.LocalityLbEndpoints;
import dev.store.server.mesh.xds.v3.SocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds endpoint resources (EDS): the instances that get calls, grouped by locality. Clients reject the whole resource
 * for one invalid entry: an address that is not an IP address, a duplicate locality or address, or a gap in the
 * priorities.
 */
final class EndpointBuilder {
    private static final int DEFAULT_WEIGHT = 100;

    /** Larger weights are scaled down. Their sum must fit 32 bits, and a hash ring grows with the ratio between them. */
    private static final int MAX_WEIGHT = 10_000;

    /** After all zones. */
    private static final int RESERVE_PRIORITY = Integer.MAX_VALUE;

    /** By default, Envoy sends a share of the calls to the next priority as soon as it has ejected 30 % of the first. */
    private static final int NO_SPILL_PERCENT = 10_000;

    /**
     * A locality at one priority. The weight is that of each of its endpoints if gRPC must apply weights; otherwise 0.
     */
    private record LocalityKey(int priority, String region, String zone, int weight)
            implements Comparable<LocalityKey> {
        private static final Comparator<LocalityKey> ORDER = Comparator.comparingInt(LocalityKey::priority)
                .thenComparing(LocalityKey::region)
                .thenComparing(LocalityKey::zone)
                .thenComparingInt(LocalityKey::weight);

        @Override
        public int compareTo(LocalityKey other) {
            return ORDER.compare(this, other);
        }
    }

    private EndpointBuilder() {}

    /**
     * The endpoints of a cluster.
     *
     * @param definer the service whose policy defines the subset
     * @param addresses gives the IP address of a host, or null if it is not resolved yet
     */
    static ClusterLoadAssignment of(
            ResourceName name,
            ServiceState serviceState,
            ServiceState definer,
            NodeInfo nodeInfo,
            InstanceTls instanceTls,
            Function<String, @Nullable String> addresses) {
        ClusterLoadAssignment.Builder all = ClusterLoadAssignment.newBuilder().setClusterName(name.written());
        ResolvedService service = serviceState.service();
        boolean verified = name.targetTls() != null;
        // A gRPC client cannot verify the instances of such a target, and must not call them in plaintext.
        if (service == null || (verified && !nodeInfo.isProxy())) {
            return all.build();
        }
        List<InstanceState> called = selected(name, service, definer);
        List<InstanceState> reserve = called.isEmpty() ? List.of() : selected(name, service.onReserve(), definer);
        List<InstanceState> selected = reserve.isEmpty()
                ? called
                : Stream.concat(called.stream(), reserve.stream()).toList();
        int[] priorities = Arrays.copyOf(ZonePriorities.priorities(called, nodeInfo, serviceState), selected.size());
        Arrays.fill(priorities, called.size(), priorities.length, RESERVE_PRIORITY);
        if (!reserve.isEmpty() && nodeInfo.isProxy()) {
            all.getPolicyBuilder().setOverprovisioningFactor(UInt32Value.of(NO_SPILL_PERCENT));
        }
        // Envoy's round robin uses weights, but that of all other clients does not.
        boolean roundRobin = serviceState.balancing() == Balancing.BALANCING_ROUND_ROBIN;
        // A process that restarted under another id is registered twice until its old instance expires.
        Set<String> taken = new HashSet<>();
        Map<LocalityKey, List<LbEndpoint>> localities = new TreeMap<>();
        int maxWeight = selected.stream()
                .mapToInt(state -> state.getInstance().getWeight())
                .reduce(MAX_WEIGHT, Math::max);
        for (int i = 0; i < priorities.length; i++) {
            Instance instance = selected.get(i).getInstance();
            boolean tls =
                    name.isEncrypted() || verified || instanceTls.prefersTls(instance, serviceState.policy(), nodeInfo);
            Port port = PortSelector.of(instance, name.port(), nodeInfo, tls);
            String address = addresses.apply(instance.getAddress());
            if (port != null && address != null && taken.add(address + " " + port.getNumber())) {
                long given = roundRobin || instance.getWeight() == 0 ? DEFAULT_WEIGHT : instance.getWeight();
                int weight = (int) Math.max(1, given * MAX_WEIGHT / maxWeight);
                LbEndpoint.Builder endpoint = endpoint(address, port, weight);
                if (nodeInfo.isProxy() && !name.isEncrypted() && PortProtocols.isEncrypted(port)) {
                    markTlsOnly(endpoint, instance.getAddress());
                }
                LocalityKey localityKey =
                        localityKey(priorities[i], instance, weight, serviceState.balancing(), nodeInfo);
                localities
                        .computeIfAbsent(localityKey, localityEndpoints -> new ArrayList<>())
                        .add(endpoint.build());
            }
        }
        return withLocalities(all, localities);
    }

    /** Closes the gaps in the priorities. */
    private static ClusterLoadAssignment withLocalities(
            ClusterLoadAssignment.Builder all, Map<LocalityKey, List<LbEndpoint>> localities) {
        int last = -1;
        int next = -1;
        for (Map.Entry<LocalityKey, List<LbEndpoint>> localityKey : localities.entrySet()) {
            if (localityKey.getKey().priority() != last) {
                last = localityKey.getKey().priority();
                next++;
            }
            all.addEndpoints(localityEndpoints(localityKey.getKey(), localityKey.getValue())
                    .setPriority(next));
        }
        return all.build();
    }

    private static LocalityKey localityKey(
            int priority, Instance instance, int weight, Balancing balancing, NodeInfo nodeInfo) {
        if (!nodeInfo.isProxy() && balancing == Balancing.BALANCING_CONSISTENT_HASH) {
            // gRPC multiplies the weight of a locality into its endpoints (gRFC A42).
            return new LocalityKey(priority, "", "priority " + priority, 0);
        }
        boolean byWeight = !nodeInfo.isProxy() && LoadBalancingBuilder.isWeighted(balancing);
        return new LocalityKey(priority, instance.getRegion(), instance.getZone(), byWeight ? weight : 0);
    }

    /** The registered host name becomes the server name (SNI) of the connection. */
    private static void markTlsOnly(LbEndpoint.Builder endpoint, String host) {
        endpoint.setMetadata(TransportSocketBuilder.TLS_ONLY_ENDPOINT)
                .getEndpointBuilder()
                .setHostname(HostAddresses.isLiteral(host) ? "" : host);
    }

    private static List<InstanceState> selected(ResourceName name, ResolvedService service, ServiceState definer) {
        if (name.subset().isEmpty()) {
            return service.servingDefaultVersion();
        }
        return TrafficShares.subset(definer.policy(), name.subset())
                .map(service::serving)
                .orElse(List.of());
    }

    private static LbEndpoint.Builder endpoint(String address, Port port, int weight) {
        return LbEndpoint.newBuilder()
                .setEndpoint(Endpoint.newBuilder()
                        .setAddress(Address.newBuilder()
                                .setSocketAddress(SocketAddress.newBuilder()
                                        .setAddress(address)
                                        .setPortValue(port.getNumber()))))
                .setHealthStatus(dev.store.server.mesh.xds.v3.HealthStatus.HEALTHY)
                .setLoadBalancingWeight(UInt32Value.of(weight));
    }

    private static LocalityLbEndpoints.Builder localityEndpoints(LocalityKey localityKey, List<LbEndpoint> endpoints) {
        Locality.Builder locality =
                Locality.newBuilder().setRegion(localityKey.region()).setZone(localityKey.zone());
        if (localityKey.weight() > 0) {
            // Localities with the same priority must be distinct.
            locality.setSubZone("weight " + localityKey.weight());
        }
        return LocalityLbEndpoints.newBuilder()
                .setLocality(locality)
                .setLoadBalancingWeight(UInt32Value.of(Math.max(1, localityKey.weight()) * endpoints.size()))
                .addAllLbEndpoints(endpoints);
    }

    /** Whether an instance is healthy, as opposed to being included only by the service's protection threshold. */
    static boolean isHealthy(InstanceState state) {
        return state.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL;
    }
}
