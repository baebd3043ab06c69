/** The storage engine: an ordered store of byte rows on RocksDB. No other package uses RocksDB. */
@NullMarked
package dev.store.raft.storage;

import org.jspecify.annotations.NullMarked;
