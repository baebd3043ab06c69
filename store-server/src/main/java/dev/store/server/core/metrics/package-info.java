/** The Prometheus endpoints of a node: metrics and HTTP service discovery. */
@NullMarked
package dev.store.server.core.metrics;

import org.jspecify.annotations.NullMarked;
