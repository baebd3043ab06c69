package dev.store.api.traffic;

import dev.store.api.Internal;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import org.jspecify.annotations.Nullable;

/** Computes the effective rules of a route: its own rules, with the policy's rules as defaults. */
@Internal
public final class RouteRules {
    private RouteRules() {}

    /**
     * Returns the effective rules for a call.
     *
     * @param route the matching route; null if none matches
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
        if (own.hasIdleTimeoutMs()) {
            rules.setIdleTimeoutMs(own.getIdleTimeoutMs());
        }
        // Each section is replaced as a whole, because a field-by-field mix of two retry policies makes no sense.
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
