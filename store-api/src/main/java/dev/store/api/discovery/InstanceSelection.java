package dev.store.api.discovery;

import dev.store.api.v1.ServicePolicy;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Filters the instances of a service by health, version and locality. Balancers and gRPC channels share this logic,
 * also for cached state, and the members apply the same rules.
 *
 * @param isProtected whether so many instances are unhealthy that those are called too (panic mode)
 * @param version empty for the policy's default version, or any if there is none
 * @param zone zone of the caller; empty if unknown
 * @param region region of the caller; empty if unknown
 * @param failoverZones the zones that follow the caller's own, before its region
 */
record InstanceSelection(
        ServicePolicy policy,
        boolean isProtected,
        String version,
        String zone,
        String region,
        List<String> failoverZones) {

    /**
     * Returns the instances that may be called now, in the given order.
     *
     * @param instance extracts the instance from an element
     * @param ejected whether an element is ejected; ejected elements are used only if there are no others
     */
    <T> List<T> of(Collection<T> all, Function<T, ServiceInstance> instance, Predicate<T> ejected) {
        List<T> usable = usable(all, instance, /* reserve= */ false);
        List<T> near = near(usable, instance, ejected);
        List<T> healthy = near.stream().filter(ejected.negate()).toList();
        if (!healthy.isEmpty()) {
            return healthy;
        }
        // All local instances are ejected, so prefer remote ones if there are any.
        List<T> elsewhere = usable.stream().filter(ejected.negate()).toList();
        return elsewhere.isEmpty() ? near : elsewhere;
    }

    /** The usable instances in all zones, or those of the reserve. */
    <T> List<T> usable(Collection<T> all, Function<T, ServiceInstance> instance, boolean reserve) {
        return all.stream()
                .filter(one -> instance.apply(one).reserve() == reserve && isUsable(instance.apply(one)))
                .toList();
    }

    private boolean isUsable(ServiceInstance instance) {
        String wanted = version.isEmpty() ? policy.getDefaultVersion() : version;
        boolean healthy = instance.health() != Health.CRITICAL || (isProtected && !instance.starting());
        return healthy && !instance.draining() && (wanted.isEmpty() || wanted.equals(instance.version()));
    }

    private <T> List<T> near(List<T> usable, Function<T, ServiceInstance> instance, Predicate<T> ejected) {
        if (policy.getNoZonePreference()) {
            return usable;
        }
        Predicate<T> healthy = one -> instance.apply(one).health() != Health.CRITICAL && !ejected.test(one);
        List<String> zones = zone.isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(zone), failoverZones.stream()).toList();
        for (String next : zones) {
            List<T> inside = usable.stream()
                    .filter(one -> instance.apply(one).zone().equals(next))
                    .toList();
            if (enough(inside, healthy)) {
                return inside;
            }
        }
        if (!region.isEmpty()) {
            List<T> inside = usable.stream()
                    .filter(one -> instance.apply(one).region().equals(region))
                    .toList();
            if (enough(inside, healthy)) {
                return inside;
            }
        }
        return usable;
    }

    private <T> boolean enough(List<T> inside, Predicate<T> healthy) {
        return inside.stream().filter(healthy).count() >= Math.max(1, policy.getZoneMinHealthy());
    }
}
