/** The validation, authorization and size of imports. */
@NullMarked
package dev.store.raft.keyspace.imports;

import org.jspecify.annotations.NullMarked;
