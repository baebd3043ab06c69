/** Subscriptions to configuration entries, and their rollout status. */
@NullMarked
package dev.store.server.configuration.subscription;

import org.jspecify.annotations.NullMarked;
