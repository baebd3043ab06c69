/** Consul's session routes, and the invalidation of sessions whose health checks fail. */
@NullMarked
package dev.store.server.compat.consul.session;

import org.jspecify.annotations.NullMarked;
