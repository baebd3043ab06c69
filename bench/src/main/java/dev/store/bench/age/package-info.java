/** Compares the cost of polls, lists, reconnects and restarts on a new cluster and on one with a long history. */
@NullMarked
package dev.store.bench.age;

import org.jspecify.annotations.NullMarked;
