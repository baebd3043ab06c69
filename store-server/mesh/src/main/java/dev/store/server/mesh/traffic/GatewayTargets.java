package dev.store.server.mesh.traffic;

import dev.store.api.v1.AccessKind;
import dev.store.api.v1.TargetSize;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.RouteSource;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.function.Predicate;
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
        Predicate<RequiredPermission> allows,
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

    /** The number of instances that one target of a route leads to. */
    TargetSize size(EffectiveRoute route, TrafficTarget target) {
        RouteSource source = RouteSource.of(
                namespace, /* isGateway= */ true, route.gateway().getGateway(), route.namespace(namespace));
        ResolvedPolicy resolved = new ResolvedPolicy(
                Destinations.withOnly(route.asPolicy(), target), source, service -> policy(route, service));
        return destinations(route, resolved, "")
                .size(target)
                .setNamespace(route.route().getNamespace())
                .build();
    }

    private boolean isReadable(EffectiveRoute route, String service) {
        return allows.test(RequiredPermission.read(
                AccessKind.ACCESS_KIND_SERVICES, route.namespace(namespace), NameRange.of(service)));
    }
}
