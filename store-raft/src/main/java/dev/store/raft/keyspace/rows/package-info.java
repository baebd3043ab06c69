/** The stored format of the keyspace: the keys and values of its rows. */
@NullMarked
package dev.store.raft.keyspace.rows;

import org.jspecify.annotations.NullMarked;
