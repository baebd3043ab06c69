/**
 * The public API of Store: its protocol and the Java client. Start with {@link dev.store.api.client.StoreClient}.
 *
 * <p>Code that is marked {@link dev.store.api.Internal} is not meant for applications.
 *
 * <ul>
 *   <li>{@code client}: {@code StoreClient}, with keys, leases, watches and cluster administration.
 *       {@code ResumingStream} reopens every watch and subscription, as the {@code RetryTable} says
 *   <li>{@code discovery}, {@code configuration}, {@code locks}, {@code access}: the clients for these services;
 *       {@code discovery} includes client-side load balancing
 *   <li>{@code error}: error codes, and their gRPC form
 *   <li>{@code text}, {@code format}, {@code tls}, {@code files}, {@code traffic}, {@code plan}, {@code nacos}, {@code internal}:
 *       internal code that the client, the CLI and the server share: parsers, INI and dotenv, PEM files, local files,
 *       route matching, the comparison in a plan, Nacos' names, work budgets, ports
 * </ul>
 */
@NullMarked
package dev.store.api;

import org.jspecify.annotations.NullMarked;
