package dev.store.server.compat.xds;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.core.canary.Instance;
import dev.store.server.core.records.KnownService;
import dev.store.server.core.records.KnownServices;
import dev.store.server.core.traffic.TrafficPolicies;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tracks the few facts about services that a proxy's route table depends on: which services exist, and which have a separate gRPC
 * port. Most changes of instances affect neither, and then cause no work for the route tables.
 */
final class Outline {
    private final KnownServices services;
    private final TrafficPolicies policies;

    /** For each namespace that a proxy subscribes to: its services, and whether each has a separate gRPC port. */
    private final Map<String, Map<String, Boolean>> followed = new ConcurrentHashMap<>();

    Outline(KnownServices services, TrafficPolicies policies) {
        this.services = services;
        this.policies = policies;
    }

    /** Starts tracking a namespace. Later changes are compared with its state at this moment. */
    void follow(String namespace) {
        Map<String, Boolean> known = new ConcurrentHashMap<>();
        services.names(namespace)
                .forEach(name -> known.put(name, CalledPort.hasSeparateGrpcPort(services.service(namespace, name))));
        followed.put(namespace, known);
    }

    /** Stops tracking a namespace. */
    void leave(String namespace) {
        followed.remove(namespace);
    }

    /**
     * Records that a service may have changed, and returns whether route tables are affected.
     *
     * @param steered whether its policy has changed
     */
    boolean changed(Place place, boolean steered) {
        Map<String, Boolean> known = followed.get(place.namespace());
        if (known == null) {
            return false;
        }
        KnownService service = services.service(place.namespace(), place.service());
        if (service == null) {
            return known.remove(place.service()) != null || steered;
        }
        Boolean grpcPort = CalledPort.hasSeparateGrpcPort(service);
        return !grpcPort.equals(known.put(place.service(), grpcPort)) || steered;
    }

    /** Reloads all tracked namespaces, because anything may have changed. */
    void replaced() {
        followed.keySet().forEach(this::follow);
    }

    /** The services that are registered or have a policy for this client. A name can occur twice. */
    Stream<String> services(String namespace, Instance client) {
        Stream<String> gray = policies.grays(namespace).entrySet().stream()
                .filter(release -> release.getValue().rule().chooses(client))
                .map(Map.Entry::getKey);
        return Stream.of(services.names(namespace).stream(), policies.policies(namespace).keySet().stream(), gray)
                .flatMap(names -> names);
    }

    /** Whether a service of a tracked namespace is registered. */
    boolean isRegistered(Place place) {
        return followed.getOrDefault(place.namespace(), Map.of()).containsKey(place.service());
    }

    /** Whether a service of a tracked namespace has a separate gRPC port. */
    boolean hasGrpcPort(Place place) {
        return followed.getOrDefault(place.namespace(), Map.of()).getOrDefault(place.service(), false);
    }

    /** The policy that applies to a client; the default instance if there is none. */
    TrafficVersion policy(Place place, Instance client) {
        return Objects.requireNonNullElse(
                policies.policyFor(client, place.namespace(), place.service()), TrafficVersion.getDefaultInstance());
    }
}
