package dev.store.server.mesh.traffic;

import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.CallDestination;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.TargetSize;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that decide which instances get the calls to a service, as far as one caller may follow them. */
final class ServiceRoutes {
    /**
     * A target that gets calls.
     *
     * @param destination without its number of instances
     * @param shown whether the caller may read the policy that has the route
     * @param serving its instances; null if the caller may not read them
     */
    record Target(
            CallDestination destination,
            boolean shown,
            @Nullable List<InstanceState> serving) {}

    private final String namespace;
    private final String service;
    private final TrafficPolicies policies;
    private final ServiceDirectory services;
    private final PermissionSet permissions;
    private final TrafficPolicy own;

    /** @param services as their callers get them */
    ServiceRoutes(
            String namespace,
            String service,
            TrafficPolicies policies,
            ServiceDirectory services,
            PermissionSet permissions) {
        this.namespace = namespace;
        this.service = service;
        this.policies = policies;
        this.services = services;
        this.permissions = permissions;
        this.own = policies.stable(namespace, service).toBuilder()
                .setService(service)
                .build();
    }

    String service() {
        return service;
    }

    /** The service's traffic policy, which has no routes if none is published. */
    TrafficPolicy policy() {
        return own;
    }

    /** Whether the service has a traffic policy that the caller may not read. */
    boolean isPolicyHidden() {
        return policies.policy(namespace, service) != null && !mayReadPolicy(service);
    }

    /**
     * The targets of the default route, of the other routes, of a canary release of the policy, and of other policies that select
     * among the service's instances themselves.
     *
     * @param called the service as its callers get it, now or after a change
     */
    List<Target> targets(@Nullable ResolvedService called) {
        Map<CallDestination, Target> found = new LinkedHashMap<>();
        ResolvedPolicy resolved = new ResolvedPolicy(own, this::follow);
        Destinations destinations = destinations(resolved, own, called);
        int steps = new RouteMatching(resolved.asPolicy())
                .steps(ClientPolicies.PLAIN_CALL)
                .size();
        TrafficRoute byDefault = resolved.routes().get(steps - 1).action();
        Consumer<Target> add = target -> found.putIfAbsent(target.destination(), target);
        Stream.concat(Stream.of(byDefault), resolved.routes().stream().map(FlatRoute::action))
                .distinct()
                .forEach(route -> calledTargets(route)
                        .forEach(target -> add.accept(new Target(
                                destination(route.getName(), target)
                                        .setDefaultRoute(route.equals(byDefault))
                                        .build(),
                                !isPolicyHidden(),
                                destinations.serving(target)))));
        for (TrafficVersion version : policies.policies(namespace).values()) {
            TrafficPolicy other = version.getPolicy();
            if (!other.getService().equals(service) && selectsInstances(other)) {
                targetsOf(other, "policy of " + other.getService(), called).forEach(add);
            }
        }
        policies.canaries(namespace).forEach((name, canary) -> {
            TrafficPolicy policy = canary.version().getPolicy();
            if (name.equals(service) || selectsInstances(policy)) {
                targetsOf(policy, "canary release of " + name, called).forEach(add);
            }
        });
        return List.copyOf(found.values());
    }

    /** The sizes of the targets in the service's policy, and of the one for calls that match no route. */
    List<TargetSize> sizes(@Nullable ResolvedService called) {
        return Stream.concat(
                        own.getRoutesList().stream().flatMap(route -> route.getTargetsList().stream()),
                        Stream.of(TrafficTarget.getDefaultInstance()))
                .map(target -> target.toBuilder().clearWeight().clearTls().build())
                .distinct()
                .map(target -> {
                    TrafficPolicy only = Destinations.withOnly(own, target);
                    return destinations(new ResolvedPolicy(only, this::follow), only, called)
                            .size(target)
                            .build();
                })
                .toList();
    }

    private boolean selectsInstances(TrafficPolicy other) {
        return other.getRoutesList().stream()
                .flatMap(route -> route.getTargetsList().stream())
                .anyMatch(target -> target.getService().equals(service)
                        && !(target.getSubset().isEmpty() && target.getPort().isEmpty()));
    }

    /** The targets in this service of a policy that only some callers apply. */
    private Stream<Target> targetsOf(TrafficPolicy policy, String origin, @Nullable ResolvedService called) {
        ResolvedPolicy resolved = new ResolvedPolicy(policy, name -> name.equals(service) ? own : null);
        Destinations destinations = destinations(resolved, policy, called);
        boolean shown = mayReadPolicy(policy.getService()) && !isPolicyHidden();
        return resolved.routes().stream()
                .map(FlatRoute::action)
                .distinct()
                .flatMap(route -> calledTargets(route)
                        .filter(target -> target.getService().equals(service))
                        .map(target -> new Target(
                                destination((route.getName() + " (" + origin + ")").strip(), target)
                                        .build(),
                                shown,
                                destinations.serving(target))));
    }

    private static Stream<TrafficTarget> calledTargets(TrafficRoute route) {
        return route.getTargetsList().stream().filter(target -> target.getWeight() > 0 && !route.hasRedirect());
    }

    private static CallDestination.Builder destination(String route, TrafficTarget target) {
        return CallDestination.newBuilder()
                .setRoute(route)
                .setService(target.getService())
                .setSubset(FlatRoute.subsetName(target.getSubset()))
                .setPort(target.getPort())
                .setPercent((double) target.getWeight() * TrafficShares.WHOLE / FlatRoute.TOTAL_WEIGHT);
    }

    private Destinations destinations(ResolvedPolicy resolved, TrafficPolicy policy, @Nullable ResolvedService called) {
        return new Destinations(
                resolved,
                policy,
                "",
                /* verifiesInstances= */ false,
                name -> {
                    if (name.equals(service)) {
                        return Destinations.VisibleService.of(called);
                    }
                    return mayRead(name)
                            ? Destinations.VisibleService.of(services.service(namespace, name))
                            : Destinations.VisibleService.HIDDEN;
                });
    }

    private @Nullable TrafficPolicy follow(String other) {
        TrafficVersion version = mayRead(other) ? policies.policy(namespace, other) : null;
        return version == null ? null : version.getPolicy();
    }

    private boolean mayRead(String name) {
        return permissions.allows(
                RequiredPermission.read(AccessKind.ACCESS_KIND_SERVICES, namespace, NameRange.of(name)));
    }

    private boolean mayReadPolicy(String name) {
        return permissions.allows(
                RequiredPermission.read(AccessKind.ACCESS_KIND_CONFIGURATION, namespace, TrafficService.entry(name)));
    }
}
