package dev.store.api.traffic;

import dev.store.api.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Zone-aware routing: prefers the caller's zone while it has enough healthy instances, then the policy's failover
 * zones.
 */
@Internal
public final class NearestZone {
    private NearestZone() {}

    /**
     * Returns the instances of the first zone that has enough healthy ones. Returns all instances if no zone has, or if
     * the caller's zone is unknown.
     *
     * @param instances the instances that may be called
     * @param zone returns the zone of an instance
     * @param healthy whether an instance is healthy
     * @param ofCaller zone of the caller; empty if unknown
     * @param failover the failover zones, in order
     * @param enough the minimum number of healthy instances in a zone
     */
    public static <T> List<T> of(
            List<T> instances,
            Function<T, String> zone,
            Predicate<T> healthy,
            String ofCaller,
            List<String> failover,
            int enough) {
        if (ofCaller.isEmpty()) {
            return instances;
        }
        List<String> order = new ArrayList<>(failover);
        order.remove(ofCaller);
        order.add(0, ofCaller);
        for (String one : order) {
            List<T> there = instances.stream()
                    .filter(instance -> zone.apply(instance).equals(one))
                    .toList();
            if (there.stream().filter(healthy).count() >= Math.max(1, enough)) {
                return there;
            }
        }
        return instances;
    }
}
