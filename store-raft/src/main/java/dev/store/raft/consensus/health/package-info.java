/** Compares the members' progress, reports a member that falls behind, and moves leadership away from it. */
@NullMarked
package dev.store.raft.consensus.health;

import org.jspecify.annotations.NullMarked;
