/**
 * Log replication to followers: the Ratis server, its settings, and log appenders that work around defects of Ratis.
 */
@NullMarked
package dev.store.raft.consensus.replication;

import org.jspecify.annotations.NullMarked;
