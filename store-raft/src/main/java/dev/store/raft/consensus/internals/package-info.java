/** Reflective access to the internals of Ratis. This is the lowest layer of the consensus packages. */
@NullMarked
package dev.store.raft.consensus.internals;

import org.jspecify.annotations.NullMarked;
