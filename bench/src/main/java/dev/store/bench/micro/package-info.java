/** JMH benchmarks of single components. */
@NullMarked
package dev.store.bench.micro;

import org.jspecify.annotations.NullMarked;
