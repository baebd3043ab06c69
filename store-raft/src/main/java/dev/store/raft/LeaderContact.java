package dev.store.raft;

import java.time.Duration;

/**
 * A member's contact with the leader, which tells a client how stale a local read may be.
 *
 * @param known whether the member knows a leader
 * @param age the time since it last heard from one, or since its start; zero on the leader
 */
public record LeaderContact(boolean known, Duration age) {
    /** The contact of the leader, and of a member whose read the leader has just confirmed. */
    public static final LeaderContact CURRENT = new LeaderContact(true, Duration.ZERO);
}
