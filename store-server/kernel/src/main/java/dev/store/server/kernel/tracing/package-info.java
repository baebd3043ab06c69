/** Distributed tracing of gRPC calls, HTTP requests and writes, exported with OpenTelemetry. */
@NullMarked
package dev.store.server.kernel.tracing;

import org.jspecify.annotations.NullMarked;
