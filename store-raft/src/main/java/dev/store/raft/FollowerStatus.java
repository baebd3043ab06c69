package dev.store.raft;

import java.util.List;

/**
 * A member's status as a follower at one moment. The other members read it before they conclude that the leader has
 * failed.
 *
 * @param member the member's name
 * @param term its current term
 * @param leader the leader that it follows in that term; empty if it knows no leader, is the leader, or is a candidate
 * @param sinceHeartbeatMs milliseconds since it last heard from that leader; 0 while it processes a request from the leader,
 *     and if it follows no leader
 * @param lastTerm the term of its last log entry; 0 if the log is empty
 * @param lastIndex the index of that entry; -1 if the log is empty
 * @param mayStartEmpty the founding members that, as far as this member knows, can keep their id with an empty data
 *     directory
 * @param founding the history that its data belongs to
 */
public record FollowerStatus(
        String member,
        long term,
        String leader,
        long sinceHeartbeatMs,
        long lastTerm,
        long lastIndex,
        List<String> mayStartEmpty,
        FoundingId founding) {
    public FollowerStatus {
        mayStartEmpty = List.copyOf(mayStartEmpty);
    }

    /** A response in which no member may start empty. */
    public FollowerStatus(
            String member, long term, String leader, long sinceHeartbeatMs, long lastTerm, long lastIndex) {
        this(member, term, leader, sinceHeartbeatMs, lastTerm, lastIndex, List.of());
    }

    /** A response without a founding id, as from an older version. */
    public FollowerStatus(
            String member,
            long term,
            String leader,
            long sinceHeartbeatMs,
            long lastTerm,
            long lastIndex,
            List<String> mayStartEmpty) {
        this(member, term, leader, sinceHeartbeatMs, lastTerm, lastIndex, mayStartEmpty, FoundingId.UNKNOWN);
    }

    /** A copy with another {@link #mayStartEmpty}. */
    public FollowerStatus withMayStartEmpty(List<String> members) {
        return new FollowerStatus(member, term, leader, sinceHeartbeatMs, lastTerm, lastIndex, members, founding);
    }

    /** A copy with another {@link #founding}. */
    public FollowerStatus withFounding(FoundingId id) {
        return new FollowerStatus(member, term, leader, sinceHeartbeatMs, lastTerm, lastIndex, mayStartEmpty, id);
    }

    /** Whether it follows the same leader in the same term as another member. */
    public boolean sameLeaderAs(FollowerStatus other) {
        return term == other.term && leader.equals(other.leader);
    }
}
