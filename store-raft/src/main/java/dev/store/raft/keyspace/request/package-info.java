/** Validation and evaluation of key-value requests: ranges, compares, transactions and lock guards. */
@NullMarked
package dev.store.raft.keyspace.request;

import org.jspecify.annotations.NullMarked;
