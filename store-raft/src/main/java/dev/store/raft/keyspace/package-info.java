/**
 * The keyspace: a deterministic MVCC store of ordered keys. This package has its interfaces and value types, and its
 * subpackages implement it.
 *
 * <p>Code here and in the subpackages must not use clocks, random numbers or unordered collections. The text of an
 * error that the state machine can return is stored in the replicated state, so it must not change.
 */
@NullMarked
package dev.store.raft.keyspace;

import org.jspecify.annotations.NullMarked;
