/** Membership changes, and the handling of members that were moved, copied, replaced or lost. */
@NullMarked
package dev.store.raft.consensus.membership;

import org.jspecify.annotations.NullMarked;
