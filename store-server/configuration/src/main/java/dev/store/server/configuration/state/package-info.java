/** The state of configuration entries, in the keyspace and in the in-memory view. */
@NullMarked
package dev.store.server.configuration.state;

import org.jspecify.annotations.NullMarked;
