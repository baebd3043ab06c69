/** Benchmarks the xDS control plane with many simulated proxies. */
@NullMarked
package dev.store.bench.xds;

import org.jspecify.annotations.NullMarked;
