package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tracks the few facts about services that a proxy's route table depends on: which services exist, and which have a separate gRPC
 * port. Most changes of instances affect neither, and then cause no work for the route tables.
 */
public final class ServiceOutline {
    private final ServiceDirectory services;
    private final TrafficPolicies policies;

    /** For each namespace that a proxy subscribes to: its services, and whether each has a separate gRPC port. */
    private final Map<String, Map<String, Boolean>> tracked = new ConcurrentHashMap<>();

    public ServiceOutline(ServiceDirectory services, TrafficPolicies policies) {
        this.services = services;
        this.policies = policies;
    }

    /** Starts tracking a namespace. Later changes are compared with its state at this moment. */
    public void track(String namespace) {
        Map<String, Boolean> known = new ConcurrentHashMap<>();
        services.names(namespace)
                .forEach(name -> known.put(name, PortSelector.hasSeparateGrpcPort(services.service(namespace, name))));
        tracked.put(namespace, known);
    }

    /** Stops tracking a namespace. */
    public void untrack(String namespace) {
        tracked.remove(namespace);
    }

    /**
     * Records that a service may have changed, and returns whether route tables are affected.
     *
     * @param policyChanged whether its policy has changed
     */
    public boolean changed(ServiceKey serviceKey, boolean policyChanged) {
        Map<String, Boolean> known = tracked.get(serviceKey.namespace());
        if (known == null) {
            return false;
        }
        ResolvedService service = services.service(serviceKey.namespace(), serviceKey.service());
        if (service == null) {
            return known.remove(serviceKey.service()) != null || policyChanged;
        }
        Boolean grpcPort = PortSelector.hasSeparateGrpcPort(service);
        return !grpcPort.equals(known.put(serviceKey.service(), grpcPort)) || policyChanged;
    }

    /** Reloads all tracked namespaces, because anything may have changed. */
    public void replaced() {
        tracked.keySet().forEach(this::track);
    }

    /** The services that are registered or have a policy for this client. A name can occur twice. */
    public Stream<String> services(String namespace, CanaryCandidate client) {
        Stream<String> withCanary = policies.canaries(namespace).entrySet().stream()
                .filter(release -> release.getValue().rule().selects(client))
                .map(Map.Entry::getKey);
        return Stream.of(services.names(namespace).stream(), policies.policies(namespace).keySet().stream(), withCanary)
                .flatMap(names -> names);
    }

    /** Whether a service of a tracked namespace is registered. */
    public boolean isRegistered(ServiceKey serviceKey) {
        return tracked.getOrDefault(serviceKey.namespace(), Map.of()).containsKey(serviceKey.service());
    }

    /** Whether a service of a tracked namespace has a separate gRPC port. */
    public boolean hasGrpcPort(ServiceKey serviceKey) {
        return tracked.getOrDefault(serviceKey.namespace(), Map.of()).getOrDefault(serviceKey.service(), false);
    }

    /** The policy that applies to a client; the default instance if there is none. */
    public TrafficVersion policy(ServiceKey serviceKey, CanaryCandidate client) {
        return Objects.requireNonNullElse(
                policies.policyFor(client, serviceKey.namespace(), serviceKey.service()),
                TrafficVersion.getDefaultInstance());
    }
}
