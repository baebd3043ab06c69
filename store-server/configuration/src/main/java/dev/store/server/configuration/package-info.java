/**
 * The configuration service: versioned entries, schemas, canary releases, placeholders, subscriptions and rollout
 * status. All replicated state is stored as records in the keyspace (ADR 0008).
 */
@NullMarked
package dev.store.server.configuration;

import org.jspecify.annotations.NullMarked;
