package dev.store.cli.members;

import dev.store.api.v1.MemberRole;

/** Formats the Raft roles of members. */
public final class RaftRoles {
    private RaftRoles() {}

    public static String name(MemberRole role) {
        return switch (role) {
            case MEMBER_ROLE_LEADER -> "leader";
            case MEMBER_ROLE_FOLLOWER -> "follower";
            case MEMBER_ROLE_CANDIDATE -> "candidate";
            case MEMBER_ROLE_LEARNER -> "learner";
            case MEMBER_ROLE_UNKNOWN, UNRECOGNIZED -> "unknown";
        };
    }
}
