/** Compares this build with the current release, and permits the breaking changes that the changelog lists. */
@NullMarked
package dev.store.released;

import org.jspecify.annotations.NullMarked;
