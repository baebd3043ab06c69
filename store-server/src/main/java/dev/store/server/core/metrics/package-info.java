/** The monitoring endpoints of a node: metrics and HTTP service discovery for Prometheus, and totals for autoscalers. */
@NullMarked
package dev.store.server.core.metrics;

import org.jspecify.annotations.NullMarked;
