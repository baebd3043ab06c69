package dev.store.server.mesh.policy;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.discovery.directory.RoutedSubset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the subsets of a service that traffic policies route to, so that each can fail over. Not thread-safe. */
final class SubsetIndex {
    private record Service(String namespace, String name) {}

    // The services whose subsets the policy of another service routes to, and the reverse. A service's own policy is
    // not in them.
    private final SetMultimap<Service, String> targets = HashMultimap.create();
    private final SetMultimap<Service, String> definers = HashMultimap.create();

    /** Takes the versions of a service's policy that are in use, and returns the services whose subsets may have changed. */
    Set<String> update(String namespace, String service, List<TrafficPolicy> versions) {
        Set<String> now = versions.stream()
                .flatMap(policy -> policy.getRoutesList().stream())
                .flatMap(route -> route.getTargetsList().stream())
                .filter(target -> !target.getSubset().isEmpty())
                .map(TrafficTarget::getService)
                .filter(target -> !target.isEmpty() && !target.equals(service))
                .collect(Collectors.toSet());
        Set<String> changed = new HashSet<>(targets.replaceValues(new Service(namespace, service), now));
        changed.forEach(target -> definers.remove(new Service(namespace, target), service));
        now.forEach(target -> definers.put(new Service(namespace, target), service));
        changed.addAll(now);
        changed.add(service);
        return changed;
    }

    /** The subsets, sorted by name. */
    List<RoutedSubset> of(String namespace, String service, TrafficPolicies policies) {
        Map<String, RoutedSubset> all = new TreeMap<>();
        TrafficPolicy own = policies.stable(namespace, service);
        for (String definer : Sets.union(Set.of(service), definers.get(new Service(namespace, service)))) {
            // A route that the service's owner has refused gets no calls.
            if (definer.equals(service) || !RouteSource.policy(definer).isRefusedBy(own)) {
                add(policies.stable(namespace, definer), service, all);
                add(policies.canary(namespace, definer), service, all);
            }
        }
        return List.copyOf(all.values());
    }

    private static void add(TrafficPolicy policy, String service, Map<String, RoutedSubset> all) {
        Map<String, Integer> percents = new HashMap<>();
        for (TrafficRoute route : policy.getRoutesList()) {
            for (TrafficTarget target : route.getTargetsList()) {
                int weight = TrafficShares.weight(route, target);
                if (weight > 0
                        && service.equals(target.getService().isEmpty() ? policy.getService() : target.getService())) {
                    percents.merge(target.getSubset(), route.getMatchesCount() == 0 ? weight : 0, Integer::sum);
                }
            }
        }
        for (TrafficSubset subset : policy.getSubsetsList()) {
            String name = policy.getService().equals(service)
                    ? subset.getName()
                    : FlatRoute.qualified(subset.getName(), policy.getService());
            RoutedSubset stable = all.get(name);
            boolean redefined = stable != null && !stable.selector().equals(subset);
            RoutedSubset routed = new RoutedSubset(
                    redefined ? name + " (canary)" : name,
                    subset,
                    percents.containsKey(subset.getName()),
                    percents.getOrDefault(subset.getName(), 0));
            all.merge(routed.name(), routed, (first, second) -> first.called() ? first : second);
        }
    }
}
