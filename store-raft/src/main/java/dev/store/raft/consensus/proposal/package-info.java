/** Proposals: the batching of commands into log entries. */
@NullMarked
package dev.store.raft.consensus.proposal;

import org.jspecify.annotations.NullMarked;
