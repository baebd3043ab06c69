/**
 * The gRPC layer that all services share: the server on the client port, method binding, interceptors, response headers
 * and the in-process channel.
 */
@NullMarked
package dev.store.server.kernel.grpc;

import org.jspecify.annotations.NullMarked;
