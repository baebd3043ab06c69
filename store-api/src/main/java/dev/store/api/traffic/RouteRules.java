package dev.store.api.traffic;

import dev.store.api.Internal;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import org.jspecify.annotations.Nullable;

/** What holds for the calls of a route: its own rules, and for each that it leaves out the policy's. */
@Internal
public final class RouteRules {
    private RouteRules() {}

    /**
     * The rules for a call.
     *
     * @param route the one that decides about it; null if none matches
     */
    public static TrafficRules of(TrafficPolicy policy, @Nullable TrafficRoute route) {
        TrafficRules.Builder rules = policy.getRules().toBuilder();
        if (route == null) {
            return rules.build();
        }
        TrafficRules own = route.getRules();
        if (own.hasTimeoutMs()) {
            rules.setTimeoutMs(own.getTimeoutMs());
        }
        // Each as a whole: half of one retry policy and half of another is neither.
        if (own.hasRetry()) {
            rules.setRetry(own.getRetry());
        }
        if (own.hasRateLimit()) {
            rules.setRateLimit(own.getRateLimit());
        }
        if (own.hasFault()) {
            rules.setFault(own.getFault());
        }
        return rules.build();
    }
}
