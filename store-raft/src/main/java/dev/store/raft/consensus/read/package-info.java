/** Linearizable reads with the ReadIndex algorithm, and read-your-writes consistency on followers. */
@NullMarked
package dev.store.raft.consensus.read;

import org.jspecify.annotations.NullMarked;
