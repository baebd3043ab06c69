/** The state machine: it applies log entries to the storage, with leases, deduplication and the state hash. */
@NullMarked
package dev.store.raft.keyspace.apply;

import org.jspecify.annotations.NullMarked;
