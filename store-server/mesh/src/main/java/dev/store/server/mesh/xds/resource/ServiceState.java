package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.Balancing;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.discovery.directory.ResolvedService;
import org.jspecify.annotations.Nullable;

/**
 * The state of the service that a resource describes.
 *
 * @param service null if it has no instances and no policy, or if the client may not read it
 * @param policy its traffic policy; the default instance if it has none
 */
record ServiceState(@Nullable ResolvedService service, TrafficPolicy policy) {
    /** The load balancing algorithm: that of the traffic policy, or else that of the service. */
    Balancing balancing() {
        return policy.getBalancing() != Balancing.BALANCING_UNSPECIFIED || service == null
                ? policy.getBalancing()
                : service.policy().getBalancing();
    }
}
