/**
 * Consul's HTTP API, a translator without state of its own: keys, sessions and services are the keys, leases and instances
 * that clients of {@code store.v1} see.
 */
@NullMarked
package dev.store.server.compat.consul;

import org.jspecify.annotations.NullMarked;
