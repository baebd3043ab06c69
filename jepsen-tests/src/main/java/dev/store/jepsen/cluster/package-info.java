/** Starts and cleans up clusters of real processes, with networks, disks and clocks that accept injected faults. */
@NullMarked
package dev.store.jepsen.cluster;

import org.jspecify.annotations.NullMarked;
