/**
 * Finds damaged files and repairs their member, and reports the errors that end a member.
 */
@NullMarked
package dev.store.raft.consensus.recovery;

import org.jspecify.annotations.NullMarked;
