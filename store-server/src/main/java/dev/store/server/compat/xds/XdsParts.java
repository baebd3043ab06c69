package dev.store.server.compat.xds;

import dev.store.server.core.grpc.Gate;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The collaborators that all xDS streams share.
 *
 * @param member the name of this member
 * @param clockMs the wall clock, for the timestamps in listings
 */
record XdsParts(
        String member,
        Resources resources,
        Proxies proxies,
        ProxySecrets secrets,
        Refusals refusals,
        Shown shown,
        Gate gate,
        LongSupplier clockMs,
        LongSupplier nanoClock) {
    /** The freshness of this member's views. */
    interface Shown {
        /** The revision that all views have reached. */
        long reached();

        /**
         * Completes once the views include everything that a client with this revision can have seen in this cluster.
         */
        CompletableFuture<Long> atLeast(long revision);
    }
}
