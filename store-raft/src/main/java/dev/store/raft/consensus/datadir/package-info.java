/** A member's data directory: its identity, its file operations and its free space. */
@NullMarked
package dev.store.raft.consensus.datadir;

import org.jspecify.annotations.NullMarked;
