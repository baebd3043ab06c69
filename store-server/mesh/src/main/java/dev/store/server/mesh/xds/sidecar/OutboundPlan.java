package dev.store.server.mesh.xds.sidecar;

import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.mesh.policy.HostTable;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.RouteBuilder;
import dev.store.server.mesh.xds.resource.ServiceOutline;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A proxy's routing plan, computed from one snapshot of the policies. Its clusters, rate limits and route table
 * therefore fit together, even if a policy changes while they are sent.
 */
final class OutboundPlan {
    /** Determines the route table, so that proxies with equal inputs share one copy of it. */
    private record Inputs(
            SidecarScope scope,
            List<String> services,
            Map<ServiceKey, Long> revisions,
            Set<ServiceKey> registered,
            Set<ServiceKey> grpcPorts) {}

    private final SidecarScope scope;
    private final Map<ServiceKey, TrafficVersion> policies = new LinkedHashMap<>();
    private final Map<String, RouteBuilder> builders = new LinkedHashMap<>();
    private final List<HostTable.Entry> hosts = new ArrayList<>();
    private final Set<ServiceKey> registered = new HashSet<>();
    private final Map<ServiceKey, Boolean> grpcPorts = new HashMap<>();
    private final Set<String> clusters = new TreeSet<>();
    private final Map<String, SortedMap<String, TrafficRateLimit>> limits = new HashMap<>();

    /**
     * Computes the plan.
     *
     * @param choose gives the policy to use for a service, given the current one
     */
    OutboundPlan(
            SidecarScope scope,
            ServiceOutline outline,
            CanaryCandidate client,
            Predicate<ResourceName> isReadable,
            BiFunction<ServiceKey, TrafficVersion, TrafficVersion> choose) {
        this.scope = scope;
        Function<ServiceKey, TrafficVersion> policyOf = serviceKey ->
                policies.computeIfAbsent(serviceKey, key -> choose.apply(key, outline.policy(key, client)));
        for (ResourceName name : scope.services(outline, client, isReadable)) {
            ServiceKey serviceKey = new ServiceKey(name.namespace(), name.service());
            TrafficVersion own = policyOf.apply(serviceKey);
            if (own.getRevision() == PolicyIsolation.OMITTED.getRevision()) {
                continue;
            }
            ResolvedPolicy resolved = RouteBuilder.resolve(name, own.getPolicy(), other -> {
                TrafficVersion version = isReadable.test(name.sibling(other))
                        ? policyOf.apply(new ServiceKey(name.namespace(), other))
                        : TrafficVersion.getDefaultInstance();
                return version.hasPolicy() ? version.getPolicy() : null;
            });
            RouteBuilder builder = new RouteBuilder(
                    name,
                    resolved,
                    scope.nodeInfo(),
                    service -> grpcPorts.computeIfAbsent(
                            new ServiceKey(name.namespace(), service),
                            key -> outline.hasGrpcPort(key) && isReadable.test(name.sibling(service))));
            if (outline.isRegistered(serviceKey)) {
                registered.add(serviceKey);
            }
            add(name, builder, own.getPolicy(), registered.contains(serviceKey));
        }
    }

    private void add(ResourceName name, RouteBuilder builder, TrafficPolicy policy, boolean isRegistered) {
        builders.put(name.written(), builder);
        hosts.add(new HostTable.Entry(name.written(), name.namespace(), name.hosts(), isRegistered, policy));
        builder.addClusters(clusters);
        builder.forEachLimit((bucket, limit) -> limits.computeIfAbsent(bucket.filter(), filter -> new TreeMap<>())
                .put(bucket.name(), limit));
    }

    /** The policies that the plan was made from. */
    Map<ServiceKey, TrafficVersion> policies() {
        return policies;
    }

    Set<String> clusters() {
        return clusters;
    }

    VersionedResource routes(XdsResourceCache resources) {
        Map<ServiceKey, Long> revisions = new HashMap<>();
        policies.forEach((serviceKey, version) -> revisions.put(serviceKey, version.getRevision()));
        Set<ServiceKey> withGrpcPort = grpcPorts.keySet().stream()
                .filter(serviceKey -> grpcPorts.getOrDefault(serviceKey, false))
                .collect(Collectors.toSet());
        return resources.shared(
                ResourceKind.ROUTES,
                SidecarScope.OUTBOUND,
                new Inputs(scope, List.copyOf(builders.keySet()), revisions, registered, withGrpcPort),
                () -> OutboundListenerBuilder.routes(new HostTable(hosts), builders));
    }

    VersionedResource filter(String name, XdsResourceCache resources) {
        SortedMap<String, TrafficRateLimit> own = limits.getOrDefault(name, Collections.emptySortedMap());
        return resources.shared(ResourceKind.FILTER, name, own, () -> RateLimitFilters.configuration(name, own));
    }
}
