/** Applies the system property {@code store.seed} to the random tests of every module. */
@NullMarked
package dev.store.seeds;

import org.jspecify.annotations.NullMarked;
