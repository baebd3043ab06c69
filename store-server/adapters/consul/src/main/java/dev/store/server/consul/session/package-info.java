/** Consul's session routes, and the invalidation of sessions whose health checks fail. */
@NullMarked
package dev.store.server.consul.session;

import org.jspecify.annotations.NullMarked;
