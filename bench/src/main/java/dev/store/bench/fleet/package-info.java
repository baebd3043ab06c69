/** The fleet benchmark: simulated applications that register, send heartbeats and subscribe. */
@NullMarked
package dev.store.bench.fleet;

import org.jspecify.annotations.NullMarked;
