/** Collects and formats statistics: latency, CPU time, memory and disk writes. */
@NullMarked
package dev.store.bench.figures;

import org.jspecify.annotations.NullMarked;
