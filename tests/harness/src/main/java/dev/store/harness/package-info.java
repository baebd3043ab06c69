/** Starts and cleans up clusters of real processes, with networks, disks and clocks that accept injected faults. */
@NullMarked
package dev.store.harness;

import org.jspecify.annotations.NullMarked;
