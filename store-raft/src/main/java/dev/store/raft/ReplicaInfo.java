package dev.store.raft;

import dev.store.api.v1.MemberRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica's identity, role and progress at one moment.
 *
 * @param clusterId the cluster id for response headers
 * @param memberId the member id for response headers
 * @param name this member's name
 * @param role its current role
 * @param term its current term
 * @param leader the name of the known leader, or null
 * @param revision the last applied revision
 * @param appliedIndex the last applied log index
 * @param committedIndex the last log index that is known to be committed
 * @param ready whether a leader is known and this member keeps up with it: it has applied an entry of the current term,
 *     and lags by no more than a second
 * @param members the members of the current configuration, ordered by name
 */
public record ReplicaInfo(
        long clusterId,
        long memberId,
        String name,
        MemberRole role,
        long term,
        @Nullable String leader,
        long revision,
        long appliedIndex,
        long committedIndex,
        boolean ready,
        List<MemberAddress> members) {

    public ReplicaInfo {
        members = List.copyOf(members);
    }

    /** Whether this node waits to be added to a cluster. */
    public boolean waitsToJoin() {
        return members.stream().allMatch(MemberAddress::learner);
    }

    /** The Raft address (host:port) that this member advertises; empty if the member is not in the configuration. */
    public String raftEndpoint() {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .map(MemberAddress::raftEndpoint)
                .findFirst()
                .orElse("");
    }

    /** The command that an operator runs against an existing member to add this node. */
    public String joinCommand() {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .map(self -> "store member add " + name + " --client " + self.clientEndpoint() + " --raft "
                        + self.raftEndpoint())
                .findFirst()
                .orElse("store member add " + name);
    }

    /**
     * The identity and addresses of a member.
     *
     * @param id the member id for response headers
     * @param name the unique name
     * @param clientEndpoint host:port for clients
     * @param raftEndpoint host:port for other members
     * @param learner whether it is a learner (a non-voting member)
     */
    public record MemberAddress(long id, String name, String clientEndpoint, String raftEndpoint, boolean learner) {}
}
