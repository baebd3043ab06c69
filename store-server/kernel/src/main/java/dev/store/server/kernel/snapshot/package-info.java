/** Streams snapshots of the whole state to clients, in any protocol. */
@NullMarked
package dev.store.server.kernel.snapshot;

import org.jspecify.annotations.NullMarked;
