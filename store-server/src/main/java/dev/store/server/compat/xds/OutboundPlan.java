package dev.store.server.compat.xds;

import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.core.canary.Instance;
import dev.store.server.core.traffic.HostTable;
import dev.store.server.core.traffic.ResolvedPolicy;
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
            Scope scope,
            List<String> services,
            Map<Place, Long> revisions,
            Set<Place> registered,
            Set<Place> grpcPorts) {}

    private final Scope scope;
    private final Map<Place, TrafficVersion> policies = new LinkedHashMap<>();
    private final Map<String, RouteForm> forms = new LinkedHashMap<>();
    private final List<HostTable.Entry> hosts = new ArrayList<>();
    private final Set<Place> registered = new HashSet<>();
    private final Map<Place, Boolean> grpcPorts = new HashMap<>();
    private final Set<String> clusters = new TreeSet<>();
    private final Map<String, SortedMap<String, TrafficRateLimit>> limits = new HashMap<>();

    /**
     * Computes the plan.
     *
     * @param choose gives the policy to use for a service, given the current one
     */
    OutboundPlan(
            Scope scope,
            Outline outline,
            Instance client,
            Predicate<ResourceName> isReadable,
            BiFunction<Place, TrafficVersion, TrafficVersion> choose) {
        this.scope = scope;
        Function<Place, TrafficVersion> policyOf =
                place -> policies.computeIfAbsent(place, key -> choose.apply(key, outline.policy(key, client)));
        for (ResourceName name : scope.services(outline, client, isReadable)) {
            Place place = new Place(name.namespace(), name.service());
            TrafficVersion own = policyOf.apply(place);
            if (own.getRevision() == PolicyIsolation.OMITTED.getRevision()) {
                continue;
            }
            ResolvedPolicy resolved = RouteForm.resolve(name, own.getPolicy(), other -> {
                TrafficVersion version = isReadable.test(name.sibling(other))
                        ? policyOf.apply(new Place(name.namespace(), other))
                        : TrafficVersion.getDefaultInstance();
                return version.hasPolicy() ? version.getPolicy() : null;
            });
            RouteForm form = new RouteForm(
                    name,
                    resolved,
                    scope.viewer(),
                    service -> grpcPorts.computeIfAbsent(
                            new Place(name.namespace(), service),
                            key -> outline.hasGrpcPort(key) && isReadable.test(name.sibling(service))));
            if (outline.isRegistered(place)) {
                registered.add(place);
            }
            add(name, form, own.getPolicy(), registered.contains(place));
        }
    }

    private void add(ResourceName name, RouteForm form, TrafficPolicy policy, boolean isRegistered) {
        forms.put(name.written(), form);
        hosts.add(new HostTable.Entry(name.written(), name.namespace(), name.hosts(), isRegistered, policy));
        form.addClusters(clusters);
        form.forEachLimit((bucket, limit) -> limits.computeIfAbsent(bucket.filter(), filter -> new TreeMap<>())
                .put(bucket.name(), limit));
    }

    /** The policies that the plan was made from. */
    Map<Place, TrafficVersion> policies() {
        return policies;
    }

    Set<String> clusters() {
        return clusters;
    }

    Shape routes(Resources resources) {
        Map<Place, Long> revisions = new HashMap<>();
        policies.forEach((place, version) -> revisions.put(place, version.getRevision()));
        Set<Place> withGrpcPort = grpcPorts.keySet().stream()
                .filter(place -> grpcPorts.getOrDefault(place, false))
                .collect(Collectors.toSet());
        return resources.shared(
                ResourceKind.ROUTES,
                Scope.OUTBOUND,
                new Inputs(scope, List.copyOf(forms.keySet()), revisions, registered, withGrpcPort),
                () -> OutboundForm.routes(new HostTable(hosts), forms));
    }

    Shape filter(String name, Resources resources) {
        SortedMap<String, TrafficRateLimit> own = limits.getOrDefault(name, Collections.emptySortedMap());
        return resources.shared(ResourceKind.FILTER, name, own, () -> RateLimitFilters.configuration(name, own));
    }
}
