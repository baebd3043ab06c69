package dev.store.server.xds;

import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.gray.Instance;
import dev.store.server.records.KnownServices;
import dev.store.server.steering.TrafficPolicies;
import dev.store.server.xds.ResourceName.Place;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which services a namespace has, and where their policies lead: what proxies need that are led to all of them. It changes seldom,
 * unlike instances, so those proxies are left alone when only these do.
 */
final class Outline {

    private final KnownServices services;
    private final TrafficPolicies policies;
    /** Services of the namespaces that a proxy follows. */
    private final Map<String, Set<String>> followed = new ConcurrentHashMap<>();

    private final Map<String, Long> changes = new ConcurrentHashMap<>();

    Outline(KnownServices services, TrafficPolicies policies) {
        this.services = services;
        this.policies = policies;
    }

    /** Somebody follows a namespace now. What he looks at afterwards is at least as new as what later changes are held against. */
    void follow(String namespace) {
        Set<String> known = ConcurrentHashMap.newKeySet();
        known.addAll(services.names(namespace));
        followed.put(namespace, known);
        rise(namespace);
    }

    /** Nobody follows a namespace any more. */
    void leave(String namespace) {
        followed.remove(namespace);
    }

    /**
     * Notes that a service may have changed, and says whether it did so in more than its instances.
     *
     * @param steered whether its policy has
     */
    boolean changed(Place place, boolean steered) {
        Set<String> known = followed.get(place.namespace());
        if (known == null) {
            return false;
        }
        boolean isThere = services.service(place.namespace(), place.service()) != null;
        boolean cameOrWent = isThere ? known.add(place.service()) : known.remove(place.service());
        if (!cameOrWent && !steered) {
            return false;
        }
        rise(place.namespace());
        return true;
    }

    /** Anything may have changed. */
    void replaced() {
        followed.keySet().forEach(this::follow);
    }

    private void rise(String namespace) {
        changes.merge(namespace, 1L, Long::sum);
    }

    /** Rises with each change in a namespace that somebody follows. */
    long changes(String namespace) {
        return changes.getOrDefault(namespace, 0L);
    }

    /** Names of all services. */
    Collection<String> services(String namespace) {
        return services.names(namespace);
    }

    /** Names of the clusters that calls of a service may go to. */
    Set<String> clusters(ResourceName name, Instance client) {
        Set<String> clusters = new TreeSet<>();
        clusters.add(name.target("", ""));
        TrafficVersion version = policies.policyFor(client, name.namespace(), name.service());
        TrafficPolicy policy = version == null ? TrafficPolicy.getDefaultInstance() : version.getPolicy();
        for (TrafficRoute route : policy.getRoutesList()) {
            for (TrafficTarget target : route.getTargetsList()) {
                clusters.add(name.target(target.getService(), target.getSubset()));
            }
            if (route.hasMirror()) {
                clusters.add(name.target(
                        route.getMirror().getService(), route.getMirror().getSubset()));
            }
        }
        return clusters;
    }
}
