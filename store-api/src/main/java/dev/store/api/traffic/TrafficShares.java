package dev.store.api.traffic;

import dev.store.api.Internal;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Splits a route's traffic among its weighted targets, and matches instances against subsets. */
@Internal
public final class TrafficShares {
    /** The sum of a route's weights in a published policy. */
    public static final int WHOLE = 100;

    private TrafficShares() {}

    /** The weight of a target in percent. A route's only target defaults to 100. */
    public static int weight(TrafficRoute route, TrafficTarget target) {
        return target.hasWeight() ? target.getWeight() : route.getTargetsCount() == 1 ? WHOLE : 0;
    }

    /** The sum of a route's weights: {@link #WHOLE} in a published policy, and possibly more in a resolved policy. */
    public static int total(TrafficRoute route) {
        int total = 0;
        for (TrafficTarget target : route.getTargetsList()) {
            total += weight(route, target);
        }
        return total;
    }

    /**
     * Selects the target of one call.
     *
     * @param point less than the {@link #total}: random, or the same for calls that belong together
     * @return empty if the route has no targets, in which case its calls go to all instances of the service
     */
    public static Optional<TrafficTarget> target(TrafficRoute route, int point) {
        int end = 0;
        for (TrafficTarget target : route.getTargetsList()) {
            end += weight(route, target);
            if (point < end) {
                return Optional.of(target);
            }
        }
        return Optional.empty();
    }

    /** The subset with this name; empty if the name is empty or the policy does not define it. */
    public static Optional<TrafficSubset> subset(TrafficPolicy policy, String name) {
        return name.isEmpty()
                ? Optional.empty()
                : policy.getSubsetsList().stream()
                        .filter(subset -> subset.getName().equals(name))
                        .findFirst();
    }

    /** Whether an instance of this version, with these tags and metadata, belongs to a subset. */
    public static boolean isIn(
            TrafficSubset subset, String version, Collection<String> tags, Map<String, String> metadata) {
        return (subset.getVersion().isEmpty() || subset.getVersion().equals(version))
                && tags.containsAll(subset.getTagsList())
                && metadata.entrySet().containsAll(subset.getMetadataMap().entrySet());
    }
}
