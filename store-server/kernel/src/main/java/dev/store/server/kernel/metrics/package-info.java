/** The metrics of a node, in the format of Prometheus. */
@NullMarked
package dev.store.server.kernel.metrics;

import org.jspecify.annotations.NullMarked;
