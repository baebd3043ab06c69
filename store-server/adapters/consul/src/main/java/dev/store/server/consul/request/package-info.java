/**
 * What every Consul route handler works with: the request, the routing table, the caller's permissions, blocking
 * queries, and reads of this member's state.
 */
@NullMarked
package dev.store.server.consul.request;

import org.jspecify.annotations.NullMarked;
