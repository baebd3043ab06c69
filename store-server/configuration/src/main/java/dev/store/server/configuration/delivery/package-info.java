/** Subscriptions to configuration entries, and their rollout status. */
@NullMarked
package dev.store.server.configuration.delivery;

import org.jspecify.annotations.NullMarked;
