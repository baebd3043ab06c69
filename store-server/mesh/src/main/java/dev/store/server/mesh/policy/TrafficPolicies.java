package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.CanaryVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory traffic policies: for each service the newest version, and a canary version if there is one. A reader
 * first waits until the views are fresh enough; see {@link dev.store.server.kernel.records.Records#fresh}.
 */
public interface TrafficPolicies {
    /** The policy of a service; null if it has none. */
    @Nullable
    TrafficVersion policy(String namespace, String service);

    /** A live view of all policies in a namespace, by service. */
    NavigableMap<String, TrafficVersion> policies(String namespace);

    /** A live view of the canary releases in a namespace, by service. */
    Map<String, CanaryVersion<TrafficVersion>> canaries(String namespace);

    /** The namespaces that have policies, or once had. */
    Set<String> namespaces();

    /** The newest policy of a service; the default instance if it has none. */
    default TrafficPolicy stable(String namespace, String service) {
        TrafficVersion version = policy(namespace, service);
        return version == null ? TrafficPolicy.getDefaultInstance() : version.getPolicy();
    }

    /** The canary policy of a service; the default instance if it has none. */
    default TrafficPolicy canary(String namespace, String service) {
        CanaryVersion<TrafficVersion> canary = canaries(namespace).get(service);
        return canary == null
                ? TrafficPolicy.getDefaultInstance()
                : canary.version().getPolicy();
    }

    /** The services that a route names as its targets or its mirror. */
    static Stream<String> targets(TrafficRoute route) {
        return Stream.concat(
                        route.getTargetsList().stream().map(TrafficTarget::getService),
                        Stream.of(route.getMirror().getService()))
                .filter(service -> !service.isEmpty());
    }

    /** A service, and all services to which policies may pass its requests on. */
    default Set<String> reachableFrom(String namespace, String service) {
        Set<String> reached = new HashSet<>(Set.of(service));
        Deque<String> pending = new ArrayDeque<>(reached);
        while (!pending.isEmpty()) {
            String next = pending.remove();
            Stream.of(stable(namespace, next), canary(namespace, next))
                    .flatMap(policy -> policy.getRoutesList().stream())
                    .flatMap(TrafficPolicies::targets)
                    .filter(reached::add)
                    .forEach(pending::add);
        }
        return reached;
    }

    /** The policy version that applies to a caller; null if there is none. */
    default @Nullable TrafficVersion policyFor(CanaryCandidate caller, String namespace, String service) {
        CanaryVersion<TrafficVersion> canary = canaries(namespace).get(service);
        return canary != null && canary.rule().selects(caller) ? canary.version() : policy(namespace, service);
    }

    /** Adds a listener permanently. Call it before the node serves requests. */
    void listen(Listener listener);

    /** Receives changes on the feed thread, and must not block. */
    interface Listener {
        /** The policy of the service, or of a service that it leads to, has changed. The views show the change. */
        void changed(String namespace, String service);

        /** Anything may have changed. */
        void replaced();
    }
}
