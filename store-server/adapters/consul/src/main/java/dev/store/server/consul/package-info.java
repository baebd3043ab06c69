/**
 * The protocol adapter for Consul's HTTP API. It has no state of its own: Consul's keys, sessions and services are the
 * keys, leases and instances that clients of {@code store.v1} see.
 */
@NullMarked
package dev.store.server.consul;

import org.jspecify.annotations.NullMarked;
