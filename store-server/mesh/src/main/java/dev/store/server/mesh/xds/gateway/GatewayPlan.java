package dev.store.server.mesh.xds.gateway;

import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.xds.resource.EnvoyTraits;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.VirtualHost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The routes of a gateway, computed from one snapshot of its targets' traffic policies. The clusters, rate limits and route
 * table therefore fit together, even if a policy changes while they are sent.
 */
final class GatewayPlan {

    /** Determines the route table, so that proxies with equal inputs share one copy of it. */
    private record Inputs(
            String namespace,
            EnvoyTraits envoy,
            GatewaySpec spec,
            Map<ServiceKey, Long> revisions,
            Map<ServiceKey, Boolean> grpcPorts) {}

    private final GatewaySpec spec;
    private final NodeInfo nodeInfo;
    private final Map<ServiceKey, TrafficVersion> policies = new LinkedHashMap<>();
    private final Map<ServiceKey, Boolean> grpcPorts = new HashMap<>();
    private final List<List<GatewayRouteBuilder>> hosts = new ArrayList<>();
    private final Set<String> clusters = new TreeSet<>();
    private final Map<String, SortedMap<String, TrafficRateLimit>> limits = new HashMap<>();

    /**
     * Computes the plan.
     *
     * @param policyOf the policy to use for a service; the default instance for none
     * @param hasGrpcPort whether a service takes gRPC calls on a separate port
     */
    GatewayPlan(
            GatewaySpec spec,
            NodeInfo nodeInfo,
            Function<ServiceKey, TrafficVersion> policyOf,
            Predicate<ServiceKey> hasGrpcPort) {
        this.spec = spec;
        this.nodeInfo = nodeInfo;
        for (int i = 0; i < spec.getHostsCount(); i++) {
            hosts.add(EffectiveRoute.of(spec, i).stream()
                    .map(route -> builder(route, policyOf, hasGrpcPort))
                    .toList());
        }
        hosts.stream().flatMap(List::stream).forEach(builder -> {
            builder.addClusters(clusters);
            builder.forEachLimit((bucket, limit) -> limits.computeIfAbsent(bucket.filter(), filter -> new TreeMap<>())
                    .put(bucket.name(), limit));
        });
        spec.getIssuersList().stream()
                .filter(issuer -> !issuer.getJwksUrl().isEmpty())
                .forEach(issuer -> clusters.add(JwtFilter.clusterName(issuer)));
    }

    private GatewayRouteBuilder builder(
            EffectiveRoute route, Function<ServiceKey, TrafficVersion> policyOf, Predicate<ServiceKey> hasGrpcPort) {
        String namespace = route.namespace(nodeInfo.namespace());
        return new GatewayRouteBuilder(
                route,
                nodeInfo,
                service -> {
                    TrafficVersion version = policies.computeIfAbsent(new ServiceKey(namespace, service), policyOf);
                    return version.hasPolicy() ? version.getPolicy() : null;
                },
                service -> !service.equals(EffectiveRoute.SELF)
                        && grpcPorts.computeIfAbsent(new ServiceKey(namespace, service), hasGrpcPort::test));
    }

    /** The policies that the plan was made from. */
    Map<ServiceKey, TrafficVersion> policies() {
        return policies;
    }

    Set<String> clusters() {
        return clusters;
    }

    /** The rate limits of the targets' policies, by filter and bucket. */
    Map<String, SortedMap<String, TrafficRateLimit>> limits() {
        return limits;
    }

    VersionedResource routes(XdsResourceCache resources) {
        Map<ServiceKey, Long> revisions = new HashMap<>();
        policies.forEach((service, version) -> revisions.put(service, version.getRevision()));
        Inputs inputs = new Inputs(nodeInfo.namespace(), nodeInfo.envoy(), spec, revisions, Map.copyOf(grpcPorts));
        return resources.shared(ResourceKind.ROUTES, GatewayResources.ROUTES, inputs, this::routes);
    }

    private RouteConfiguration routes() {
        RouteConfiguration.Builder table =
                RouteConfiguration.newBuilder().setName(GatewayResources.ROUTES).setIgnorePortInHostMatching(true);
        GatewayFilters.removeOnArrival(table, spec);
        for (int i = 0; i < hosts.size(); i++) {
            VirtualHost.Builder host = table.addVirtualHostsBuilder()
                    .setName(spec.getHosts(i).getNames(0))
                    .addAllDomains(spec.getHosts(i).getNamesList())
                    .addRoutes(GatewayFilters.refuseDisguisedDotSegments());
            hosts.get(i).forEach(builder -> host.addAllRoutes(builder.routes()));
        }
        return table.build();
    }
}
