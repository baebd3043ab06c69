/** A node's health endpoints: the gRPC health service and the HTTP probes. */
@NullMarked
package dev.store.server.kernel.health;

import org.jspecify.annotations.NullMarked;
