/**
 * Maps Consul's keys, sessions, services, checks and nodes to Store's keys, leases and instances, and back. These
 * classes make no calls.
 */
@NullMarked
package dev.store.server.consul.model;

import org.jspecify.annotations.NullMarked;
