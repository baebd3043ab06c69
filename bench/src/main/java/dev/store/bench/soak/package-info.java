/** Runs a cluster for hours under a workload whose names never repeat, and reports what grows. */
@NullMarked
package dev.store.bench.soak;

import org.jspecify.annotations.NullMarked;
