/**
 * Maintenance of the Raft log on disk: repair after a power loss, detection of corruption and lost entries, and
 * retention.
 */
@NullMarked
package dev.store.raft.consensus.ratis.log;

import org.jspecify.annotations.NullMarked;
