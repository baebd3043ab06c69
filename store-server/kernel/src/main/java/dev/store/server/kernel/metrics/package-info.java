/** The monitoring endpoints of a node: metrics and HTTP service discovery for Prometheus, and totals for autoscalers. */
@NullMarked
package dev.store.server.kernel.metrics;

import org.jspecify.annotations.NullMarked;
