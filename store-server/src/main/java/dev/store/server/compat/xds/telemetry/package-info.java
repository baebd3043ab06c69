/** Gives proxies access logs, traces and metric labels, and lists them as Prometheus targets. */
@NullMarked
package dev.store.server.compat.xds.telemetry;

import org.jspecify.annotations.NullMarked;
