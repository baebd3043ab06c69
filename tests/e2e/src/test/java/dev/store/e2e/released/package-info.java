/** Backward-compatibility tests with the recorded data and command output of earlier releases. */
@NullMarked
package dev.store.e2e.released;

import org.jspecify.annotations.NullMarked;
