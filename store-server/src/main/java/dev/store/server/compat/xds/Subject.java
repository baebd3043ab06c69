package dev.store.server.compat.xds;

import dev.store.api.v1.Balancing;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.core.records.KnownService;
import org.jspecify.annotations.Nullable;

/**
 * What is known of the service that a resource is about.
 *
 * @param service null if it has no instances and no policy, or if the client may not know of it
 * @param policy where its calls go; the default one if it has none
 */
record Subject(@Nullable KnownService service, TrafficPolicy policy) {
    /** How its instances are chosen. */
    Balancing balancing() {
        return policy.getBalancing() != Balancing.BALANCING_UNSPECIFIED || service == null
                ? policy.getBalancing()
                : service.policy().getBalancing();
    }
}
