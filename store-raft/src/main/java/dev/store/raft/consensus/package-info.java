/**
 * Raft consensus on Apache Ratis: proposals, linearizable reads, snapshots and membership. No code outside this package
 * and its subpackages uses Ratis.
 */
@NullMarked
package dev.store.raft.consensus;

import org.jspecify.annotations.NullMarked;
