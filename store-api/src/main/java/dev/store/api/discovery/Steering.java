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

/** Where the calls of a service go and what holds for them, by one version of its traffic policy. Immutable but for its turns. */
final class Steering {
    /** Turns that follow each other by this part of a round are spread evenly, however many there are (Weyl 1916). */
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
     * Some instances of a service.
     *
     * @param subset that the policy names; empty for all
     */
    record Destination(String service, String subset) {
        @Override
        public String toString() {
            return subset.isEmpty() ? service : service + " subset " + subset;
        }
    }

    /** What becomes of one call. */
    record Steered(Destination destination, TrafficRules rules) {}

    Steering(String service, TrafficPolicy policy) {
        this.policy = policy;
        this.matching = new RouteMatching(policy);
        this.all = new Destination(service, "");
        this.rulesOfOthers = RouteRules.of(policy, null);
        destinations.add(all);
        for (TrafficRoute route : policy.getRoutesList()) {
            rules.put(route, RouteRules.of(policy, route));
            route.getTargetsList().forEach(target -> destinations.add(destination(target)));
        }
    }

    /** That of a service without a policy. */
    static Steering none(String service) {
        return new Steering(service, TrafficPolicy.getDefaultInstance());
    }

    TrafficPolicy policy() {
        return policy;
    }

    /** All rules that {@link #of} can give. */
    Collection<TrafficRules> rules() {
        List<TrafficRules> all = new ArrayList<>(rules.values());
        all.add(rulesOfOthers);
        return all;
    }

    /** Where calls go that no route leads elsewhere. */
    Destination main() {
        return all;
    }

    /** Whether it was made later than another one. */
    boolean isNewerThan(Steering other) {
        return number > other.number;
    }

    /** Whether there is a policy. */
    boolean steers() {
        return !policy.equals(TrafficPolicy.getDefaultInstance());
    }

    /** All places that calls may go to. */
    Set<Destination> destinations() {
        return destinations;
    }

    Steered of(TrafficCall call) {
        Optional<TrafficRoute> route = matching.route(call);
        if (route.isEmpty()) {
            return new Steered(all, rulesOfOthers);
        }
        Destination to = TrafficShares.target(route.get(), point(TrafficShares.total(route.get())))
                .map(this::destination)
                .orElse(all);
        return new Steered(to, rules.getOrDefault(route.get(), rulesOfOthers));
    }

    private int point(int total) {
        return (int) (((turn.getAndAdd(GOLDEN) >>> 32) * total) >>> 32);
    }

    private Destination destination(TrafficTarget target) {
        return new Destination(target.getService().isEmpty() ? all.service() : target.getService(), target.getSubset());
    }

    /** The instances that belong to a destination. */
    List<ServiceInstance> in(Destination destination, Collection<ServiceInstance> instances) {
        if (destination.subset().isEmpty()) {
            return List.copyOf(instances);
        }
        Optional<TrafficSubset> subset = TrafficShares.subset(policy, destination.subset());
        return instances.stream()
                .filter(instance -> subset.isPresent()
                        && TrafficShares.isIn(subset.get(), instance.version(), instance.tags(), instance.metadata()))
                .toList();
    }

    /** The policy by which an instance of a destination is chosen: the service's own, as far as this one says nothing else. */
    ServicePolicy choosing(Destination destination, ServicePolicy own) {
        if (!steers()) {
            return own;
        }
        ServicePolicy.Builder choosing = own.toBuilder();
        if (!destination.subset().isEmpty()) {
            // The subset says it all.
            choosing.clearDefaultVersion();
        }
        if (policy.getBalancing() != Balancing.BALANCING_UNSPECIFIED) {
            choosing.setBalancing(policy.getBalancing());
        }
        if (policy.hasEjection()) {
            TrafficEjection ejection = policy.getEjection();
            choosing.setOutliers(OutlierPolicy.newBuilder()
                    .setConsecutiveFailures(ejection.getAfterFailures())
                    // It knows failures in a row only.
                    .setErrorPercent(-1)
                    .setEjectionMs(ejection.getTimeMs())
                    .setMaxEjectedPercent(ejection.getMaxPercent()));
        }
        return choosing.build();
    }

    /** What makes calls meet the same instance; empty if nothing does. */
    String key(TrafficCall call) {
        String header = policy.getHashHeader().isEmpty() ? null : call.header(policy.getHashHeader());
        return header == null ? "" : header;
    }
}
