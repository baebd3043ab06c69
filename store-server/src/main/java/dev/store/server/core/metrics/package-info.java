/** What the node tells Prometheus. */
@NullMarked
package dev.store.server.core.metrics;

import org.jspecify.annotations.NullMarked;
