/** Defines the workloads on which systems are compared, and the interface that each system implements for them. */
@NullMarked
package dev.store.bench.workload;

import org.jspecify.annotations.NullMarked;
