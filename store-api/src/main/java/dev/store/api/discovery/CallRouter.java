package dev.store.api.discovery;

import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.RouteRules;
import dev.store.api.traffic.TrafficCall;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.ServicePolicy;
import dev.store.api.v1.TrafficEjection;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Routes the calls of a service by one version of its traffic policy. Immutable, except for the counter that splits
 * traffic.
 */
final class CallRouter {
    /** Stepping by the golden ratio spreads any number of calls evenly over the weights (Weyl 1916). */
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private static final AtomicLong MADE = new AtomicLong();

    private final long number = MADE.incrementAndGet();
    private final TrafficPolicy policy;
    private final RouteMatching matching;
    private final Destination all;
    private final IdentityHashMap<TrafficRoute, TrafficRules> rules = new IdentityHashMap<>();
    private final TrafficRules rulesOfOthers;
    private final Set<Destination> destinations = new LinkedHashSet<>();
    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextLong());

    /**
     * A service, or a subset of its instances.
     *
     * @param subset a subset that the policy defines; empty for all instances
     * @param port the name of the port to call; empty for the first
     */
    record Destination(String service, String subset, String port) {
        @Override
        public String toString() {
            return service + (subset.isEmpty() ? "" : " subset " + subset) + (port.isEmpty() ? "" : " port " + port);
        }
    }

    /** The destination and rules for one call. */
    record RoutingDecision(Destination destination, TrafficRules rules) {}

    CallRouter(String service, TrafficPolicy policy) {
        this.policy = policy;
        this.matching = new RouteMatching(policy);
        this.all = new Destination(service, "", "");
        this.rulesOfOthers = RouteRules.of(policy, null);
        destinations.add(all);
        for (TrafficRoute route : policy.getRoutesList()) {
            rules.put(route, RouteRules.of(policy, route));
            route.getTargetsList().forEach(target -> destinations.add(destination(target)));
        }
    }

    /** The router of a service without a policy. */
    static CallRouter none(String service) {
        return new CallRouter(service, TrafficPolicy.getDefaultInstance());
    }

    /**
     * A router without the targets in some services. Their calls go to the other targets of the route, or else to all instances.
     *
     * @param current is returned if it has that policy already
     */
    CallRouter without(Set<String> services, CallRouter current) {
        TrafficPolicy.Builder rest = policy.toBuilder();
        for (TrafficRoute.Builder route : rest.getRoutesBuilderList()) {
            List<TrafficTarget> kept = route.getTargetsList().stream()
                    .filter(target -> !services.contains(target.getService()))
                    .toList();
            route.clearTargets().addAllTargets(kept);
        }
        TrafficPolicy reduced = rest.build();
        return reduced.equals(current.policy) ? current : new CallRouter(all.service(), reduced);
    }

    TrafficPolicy policy() {
        return policy;
    }

    /** All rules that {@link #of} can return. */
    Collection<TrafficRules> rules() {
        List<TrafficRules> all = new ArrayList<>(rules.values());
        all.add(rulesOfOthers);
        return all;
    }

    /** The default destination, for calls that no route sends elsewhere. */
    Destination main() {
        return all;
    }

    /** Whether this router was created after another one. */
    boolean isNewerThan(CallRouter other) {
        return number > other.number;
    }

    /** Whether there is a policy. */
    boolean hasPolicy() {
        return !policy.equals(TrafficPolicy.getDefaultInstance());
    }

    /** All destinations that calls can be routed to. */
    Set<Destination> destinations() {
        return destinations;
    }

    RoutingDecision of(TrafficCall call) {
        Optional<TrafficRoute> route = matching.route(call);
        if (route.isEmpty()) {
            return new RoutingDecision(all, rulesOfOthers);
        }
        Destination to = TrafficShares.target(route.get(), point(TrafficShares.total(route.get())))
                .map(this::destination)
                .orElse(all);
        return new RoutingDecision(to, rules.getOrDefault(route.get(), rulesOfOthers));
    }

    private int point(int total) {
        return (int) (((turn.getAndAdd(GOLDEN) >>> 32) * total) >>> 32);
    }

    private Destination destination(TrafficTarget target) {
        // Only proxies apply a target's TLS, and its port would not accept a call without it.
        return new Destination(
                target.getService().isEmpty() ? all.service() : target.getService(),
                target.getSubset(),
                target.hasTls() ? "" : target.getPort());
    }

    /** The instances that belong to a destination, each with the destination's port as its first. */
    List<ServiceInstance> in(Destination destination, Collection<ServiceInstance> instances) {
        Optional<TrafficSubset> subset = TrafficShares.subset(policy, destination.subset());
        String port = destination.port();
        return instances.stream()
                .filter(instance -> destination.subset().isEmpty()
                        || (subset.isPresent()
                                && TrafficShares.isIn(
                                        subset.get(), instance.version(), instance.tags(), instance.metadata())))
                .filter(instance -> port.isEmpty() || instance.hasPort(port))
                .map(instance -> port.isEmpty() ? instance : instance.withFirstPort(port))
                .toList();
    }

    /** The service policy for selecting an instance of a destination, with the traffic policy's overrides applied. */
    ServicePolicy balancingPolicy(Destination destination, ServicePolicy own) {
        if (!hasPolicy()) {
            return own;
        }
        ServicePolicy.Builder balancingPolicy = own.toBuilder();
        if (!destination.subset().isEmpty()) {
            // A subset specifies its own version.
            balancingPolicy.clearDefaultVersion();
        }
        if (policy.getBalancing() != Balancing.BALANCING_UNSPECIFIED) {
            balancingPolicy.setBalancing(policy.getBalancing());
        }
        if (policy.hasEjection()) {
            TrafficEjection ejection = policy.getEjection();
            balancingPolicy.setOutliers(OutlierPolicy.newBuilder()
                    .setConsecutiveFailures(ejection.getAfterFailures())
                    // Traffic policies eject only on consecutive failures.
                    .setErrorPercent(-1)
                    .setEjectionMs(ejection.getTimeMs())
                    .setMaxEjectedPercent(ejection.getMaxPercent()));
        }
        return balancingPolicy.build();
    }

    /** The consistent-hash key of a call; empty if it has none. */
    String key(TrafficCall call) {
        String header = policy.getHashHeader().isEmpty() ? null : call.header(policy.getHashHeader());
        return header == null ? "" : header;
    }
}
