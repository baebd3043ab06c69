package dev.store.server.mesh.xds.stream;

import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.mesh.gateway.GatewayView;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The collaborators that all xDS streams share.
 *
 * @param member the name of this member
 * @param clockMs the wall clock, for the timestamps in listings
 */
public record XdsContext(
        String member,
        XdsResourceCache resources,
        XdsClientRegistry registry,
        GatewayView gateways,
        ProxySecrets secrets,
        NackMetrics nacks,
        Freshness freshness,
        Authorizer authorizer,
        LongSupplier clockMs,
        LongSupplier nanoClock) {
    /** The freshness of this member's views. */
    public interface Freshness {
        /** The revision that all views have reached. */
        long reached();

        /**
         * Completes once the views include everything that a client with this revision can have seen in this cluster.
         */
        CompletableFuture<Long> atLeast(long revision);
    }
}
