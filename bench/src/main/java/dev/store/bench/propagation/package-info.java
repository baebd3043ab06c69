/** Measures how long a registration through one protocol takes to become visible through another. */
@NullMarked
package dev.store.bench.propagation;

import org.jspecify.annotations.NullMarked;
