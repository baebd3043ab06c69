/** Resumable sequences of runs: test matrices and campaigns. */
@NullMarked
package dev.store.jepsen.series;

import org.jspecify.annotations.NullMarked;
