/** Parses and evaluates the expressions of Consul's {@code ?filter=} parameter. */
@NullMarked
package dev.store.server.consul.filter;

import org.jspecify.annotations.NullMarked;
