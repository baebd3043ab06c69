package dev.store.server.mesh.xds.stream;

import dev.store.server.mesh.xds.gateway.GatewayResources;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Spaces the updates of a gateway's JWT filter. A new filter fetches its keys, and Envoy 1.40 can crash if the filter is replaced
 * during that fetch. Routes and listeners wait with the filter, because they name its requirements.
 */
final class JwtFilterPacing {
    /** Twice the timeout of a fetch. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Set<ResourceKind> HELD =
            EnumSet.of(ResourceKind.FILTER, ResourceKind.LISTENER, ResourceKind.ROUTES);

    private final ProxyResources proxy;

    // The filter that the proxy has. One from an earlier stream counts as new.
    private String version = "";
    private long sinceNanos;
    private boolean fetchesKeys;

    JwtFilterPacing(ProxyResources proxy) {
        this.proxy = proxy;
    }

    /** Whether the updates of a resource type must wait. Call it before and after each update. */
    boolean holds(ResourceKind kind, @Nullable AckState filters, long nowNanos) {
        VersionedResource sent = filters == null ? null : filters.subscription().sent(GatewayResources.JWT_FILTER);
        if (sent == null || !HELD.contains(kind)) {
            return false;
        }
        if (!sent.version().equals(version)) {
            version = sent.version();
            sinceNanos = nowNanos;
            fetchesKeys = proxy.fetchesKeys();
        }
        if (!fetchesKeys || nowNanos - sinceNanos >= INTERVAL.toNanos()) {
            return false;
        }
        VersionedResource next = proxy.resource(ResourceKind.FILTER, GatewayResources.JWT_FILTER);
        return next != null && !next.version().equals(version);
    }
}
