/** Workloads over Store's own API, in the forms that are compared with other systems. */
@NullMarked
package dev.store.bench.store;

import org.jspecify.annotations.NullMarked;
