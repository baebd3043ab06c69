/**
 * The gRPC calls between members: forwarding to the leader, read index requests, status queries and peer
 * authentication.
 */
@NullMarked
package dev.store.server.kernel.peer;

import org.jspecify.annotations.NullMarked;
