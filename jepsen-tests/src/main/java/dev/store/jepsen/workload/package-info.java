/** The workloads: generators of client operations whose recorded results can be checked. */
@NullMarked
package dev.store.jepsen.workload;

import org.jspecify.annotations.NullMarked;
