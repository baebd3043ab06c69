/** Workloads over Consul's HTTP API, for both Consul and Store. */
@NullMarked
package dev.store.bench.consul;

import org.jspecify.annotations.NullMarked;
