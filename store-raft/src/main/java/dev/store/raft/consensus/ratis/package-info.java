/** Reflective access to the internals of Ratis. This is the lowest layer of the consensus packages. */
@NullMarked
package dev.store.raft.consensus.ratis;

import org.jspecify.annotations.NullMarked;
