/**
 * The Java client: {@link dev.store.api.client.StoreClient} with its request and response types.
 *
 * <p>Requests are immutable, and calls return a {@link java.util.concurrent.CompletableFuture}. The response types are
 * named {@code *Answer}, and each carries the revision that it reflects.
 */
@NullMarked
package dev.store.api.client;

import org.jspecify.annotations.NullMarked;
