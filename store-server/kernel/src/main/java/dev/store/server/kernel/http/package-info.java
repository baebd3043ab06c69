/**
 * The HTTP server: one routing table, with the same limits, errors and headers for all routes. Protocol adapters add
 * routes, which make in-process calls to the gRPC services.
 */
@NullMarked
package dev.store.server.kernel.http;

import org.jspecify.annotations.NullMarked;
