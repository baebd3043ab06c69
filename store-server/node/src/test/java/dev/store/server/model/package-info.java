/** Model-based tests: reference models of the services, and seeded workloads that check a real server against them. */
@NullMarked
package dev.store.server.model;

import org.jspecify.annotations.NullMarked;
