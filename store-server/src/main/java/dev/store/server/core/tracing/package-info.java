/** Distributed tracing of gRPC calls, HTTP requests and writes, exported with OpenTelemetry. */
@NullMarked
package dev.store.server.core.tracing;

import org.jspecify.annotations.NullMarked;
