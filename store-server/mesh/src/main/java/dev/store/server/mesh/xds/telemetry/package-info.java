/** Gives proxies access logs, traces and metric labels, and lists them as Prometheus targets. */
@NullMarked
package dev.store.server.mesh.xds.telemetry;

import org.jspecify.annotations.NullMarked;
