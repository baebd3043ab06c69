/** Authorization of key-value and lease requests, both before they are proposed and when they are applied. */
@NullMarked
package dev.store.raft.keyspace.authz;

import org.jspecify.annotations.NullMarked;
