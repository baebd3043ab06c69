/** What a face of the keyspace is to the node that it belongs to, and what it is given to work with. */
@NullMarked
package dev.store.server.core.module;

import org.jspecify.annotations.NullMarked;
