package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.ratis.log.FollowerLogNeeds;
import dev.store.raft.consensus.snapshot.SnapshotStore;

/**
 * Gives the replication code access to a member's persistent state: snapshots, log retention and the vote. The state
 * machine implements it.
 */
public interface PersistentState {
    /** The snapshot store. */
    SnapshotStore snapshots();

    /** The log entries that followers still need. */
    FollowerLogNeeds logNeeds();

    /** Makes this member's stored vote durable before the vote is sent. Any thread may call this. */
    void forceVote();

    /** Reports that an entry could not be read from the log, which may be damaged. */
    void logUnreadable();
}
