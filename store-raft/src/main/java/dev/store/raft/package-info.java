/**
 * The replicated keyspace: state machine, storage, consensus and the watch hub.
 *
 * <p>This package and its subpackages are internal, and can change in any release.
 */
@Internal
@NullMarked
package dev.store.raft;

import dev.store.api.Internal;
import org.jspecify.annotations.NullMarked;
