/**
 * Compares Store with other systems. The systems are measured repeatedly in alternating order. Their ratios are
 * computed within each repetition, and the reports show the median ratio.
 */
@NullMarked
package dev.store.bench.compare;

import org.jspecify.annotations.NullMarked;
