/** Collects and formats statistics: latency, CPU time, memory and disk writes. */
@NullMarked
package dev.store.bench.stats;

import org.jspecify.annotations.NullMarked;
