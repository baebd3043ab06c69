/** Lease timing on the leader: keepalives, checkpoints and expiry. */
@NullMarked
package dev.store.raft.lease;

import org.jspecify.annotations.NullMarked;
