/** Executes one run: starts a cluster, applies workloads and faults, and checks the resulting histories. */
@NullMarked
package dev.store.jepsen.run;

import org.jspecify.annotations.NullMarked;
