/**
 * Log replication to followers: the Ratis server, its settings, and log appenders that work around defects of Ratis. An
 * appender is the leader's replication loop for one follower.
 */
@NullMarked
package dev.store.raft.consensus.ratis.replication;

import org.jspecify.annotations.NullMarked;
