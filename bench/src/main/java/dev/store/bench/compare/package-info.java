/**
 * Compares systems: runs them in blocks of alternating order, takes medians of paired ratios, and renders the results.
 */
@NullMarked
package dev.store.bench.compare;

import org.jspecify.annotations.NullMarked;
