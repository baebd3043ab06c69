package dev.store.server.mesh.traffic;

import dev.store.api.v1.AccessKind;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import org.jspecify.annotations.Nullable;

/**
 * The targets of a gateway's routes, as the caller of an explain request may see them.
 *
 * @param namespace the namespace of the gateway
 * @param proxy the proxy whose view is explained, for canary releases of policies
 * @param verifiesInstances whether {@code tls.instance-ca} names CAs
 */
record GatewayTargets(
        String namespace,
        TrafficPolicies policies,
        ServiceDirectory services,
        ReadFilter filter,
        CanaryCandidate proxy,
        boolean verifiesInstances) {

    /** Merges a route with the policies of those targets that the caller may read. */
    ResolvedPolicy resolve(EffectiveRoute route) {
        return route.resolve(namespace, service -> policy(route, service));
    }

    /** The policy of a service in a route's namespace; null if it has none, or if the caller may not read it. */
    @Nullable
    TrafficPolicy policy(EffectiveRoute route, String service) {
        TrafficVersion version =
                isReadable(route, service) ? policies.policyFor(proxy, route.namespace(namespace), service) : null;
        return version == null ? null : version.getPolicy();
    }

    Destinations destinations(EffectiveRoute route, ResolvedPolicy resolved, String zone) {
        return new Destinations(
                resolved,
                route.asPolicy(),
                zone,
                verifiesInstances,
                service -> isReadable(route, service)
                        ? Destinations.VisibleService.of(services.service(route.namespace(namespace), service))
                        : Destinations.VisibleService.HIDDEN);
    }

    private boolean isReadable(EffectiveRoute route, String service) {
        return filter.allows(RequiredPermission.read(
                AccessKind.ACCESS_KIND_SERVICES, route.namespace(namespace), NameRange.of(service)));
    }
}
