/** The jobs of {@code bench apply}: large writes of configuration. */
@NullMarked
package dev.store.bench.apply;

import org.jspecify.annotations.NullMarked;
