/** Snapshots: scheduling, storage, transfer to followers, export to a backup file, and restore into a new cluster. */
@NullMarked
package dev.store.raft.consensus.snapshot;

import org.jspecify.annotations.NullMarked;
