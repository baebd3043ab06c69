/** MVCC reads and compaction: the records at the latest or a past revision, staged changes, key counts and history. */
@NullMarked
package dev.store.raft.keyspace.mvcc;

import org.jspecify.annotations.NullMarked;
