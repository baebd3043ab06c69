package dev.store.raft;

import java.util.List;

/**
 * How a member follows its leader, at one moment: what the others need to know before they give that leader up.
 *
 * @param member its name
 * @param term the latest term that it knows of
 * @param leader the leader that it follows in that term; empty if it knows none, leads itself, or campaigns
 * @param silentMs milliseconds since it heard that leader; 0 while a request of the leader is being worked on, and where
 *     there is no such leader
 * @param lastTerm term of the last entry of its log; 0 if the log is empty
 * @param lastIndex index of that entry; -1 if the log is empty
 * @param mayStartEmpty the founding members that, as far as this member knows, can keep their id with an empty data directory
 */
public record Following(
        String member,
        long term,
        String leader,
        long silentMs,
        long lastTerm,
        long lastIndex,
        List<String> mayStartEmpty) {
    public Following {
        mayStartEmpty = List.copyOf(mayStartEmpty);
    }

    /** A response in which no member may start empty. */
    public Following(String member, long term, String leader, long silentMs, long lastTerm, long lastIndex) {
        this(member, term, leader, silentMs, lastTerm, lastIndex, List.of());
    }

    /** A copy with another {@link #mayStartEmpty}. */
    public Following withMayStartEmpty(List<String> members) {
        return new Following(member, term, leader, silentMs, lastTerm, lastIndex, members);
    }

    /** Whether it follows the same leader in the same term as another member. */
    public boolean sameLeaderAs(Following other) {
        return term == other.term && leader.equals(other.leader);
    }
}
