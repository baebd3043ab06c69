/**
 * The configuration service: versioned entries, schemas, canary releases, placeholders, subscriptions and rollout
 * status. All replicated state is stored as records in the keyspace (ADR 0008).
 *
 * <ul>
 *   <li>{@code model}: versions and canary rules; the entries in the keyspace and in memory; {@code model.names}
 *   <li>{@code content}: what an entry holds: {@code content.format}, {@code content.schema}, {@code content.reference},
 *       {@code content.secret}, {@code content.spring}, and the {@code content.rules} of other modules
 *   <li>{@code release}: the one pipeline of all writes, with {@code release.plan}, {@code release.review} and {@code release.staged}
 *   <li>{@code delivery}: subscriptions and the rollout status; {@code delivery.spring} has the API of Spring Cloud Config
 *   <li>{@code upkeep}: the expiry of versions and deleted entries (ADR 0045)
 * </ul>
 *
 * <p>This package has the module, the gRPC service and its reads.
 */
@NullMarked
package dev.store.server.configuration;

import org.jspecify.annotations.NullMarked;
