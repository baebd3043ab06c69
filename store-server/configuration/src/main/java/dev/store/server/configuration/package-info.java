/**
 * The configuration service: versioned entries, schemas, canary releases, placeholders, subscriptions and rollout
 * status. All replicated state is stored as records in the keyspace (ADR 0008).
 *
 * <ul>
 *   <li>{@code model}: names, versions and canary rules; the entries in the keyspace and in memory
 *   <li>{@code content}: what an entry holds: formats, schemas, references, secrets, and the rules of other modules
 *   <li>{@code release}: the one pipeline of all writes, with plans, approvals and staged releases
 *   <li>{@code delivery}: subscriptions, the rollout status, and the API of Spring Cloud Config
 *   <li>{@code upkeep}: the expiry of versions and deleted entries  (ADR 0045)
 * </ul>
 *
 * <p>This package has the module, the gRPC service and its reads.
 */
@NullMarked
package dev.store.server.configuration;

import org.jspecify.annotations.NullMarked;
