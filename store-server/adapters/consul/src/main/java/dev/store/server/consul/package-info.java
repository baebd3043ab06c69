/**
 * The protocol adapter for Consul's HTTP API. It has no state of its own: Consul's keys, sessions and services are
 * the keys, leases and instances that clients of {@code store.v1} see.
 *
 * <ul>
 *   <li>{@code kv}, {@code session}, {@code catalog}: the routes
 *   <li>{@code request}: blocking queries and permissions
 *   <li>{@code model}: the mapping of data
 *   <li>{@code filter}, {@code protocol}: filter expressions; the conventions of the API
 * </ul>
 */
@NullMarked
package dev.store.server.consul;

import org.jspecify.annotations.NullMarked;
