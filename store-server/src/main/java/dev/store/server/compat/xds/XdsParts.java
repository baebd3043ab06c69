package dev.store.server.compat.xds;

import dev.store.server.core.grpc.Gate;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * What all streams of clients share.
 *
 * @param member name of this member
 * @param clockMs tells people since when something holds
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
    /** How new what this member shows is. */
    interface Shown {
        /** The revision that all views show. */
        long reached();

        /** Completes once they show everything that a client with this revision can have seen in this cluster. */
        CompletableFuture<Long> atLeast(long revision);
    }
}
