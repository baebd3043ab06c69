/** ZooKeeper's data model on the keyspace: paths, records, ACLs, and the evaluation of writes. */
@NullMarked
package dev.store.raft.keyspace.znode;

import org.jspecify.annotations.NullMarked;
