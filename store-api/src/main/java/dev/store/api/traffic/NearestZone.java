package dev.store.api.traffic;

import dev.store.api.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Which zone's instances get the calls of a caller: his own while it has enough, then those that a policy fails over to. */
@Internal
public final class NearestZone {
    private NearestZone() {}

    /**
     * The instances of the first zone that has enough healthy ones; all if none has, or if the caller's zone is not known.
     *
     * @param instances those that may be called
     * @param zone tells where one is
     * @param healthy tells whether one is well
     * @param ofCaller zone of the caller; empty if it is not known
     * @param failover further zones, in their order
     * @param enough least healthy instances of a zone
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
