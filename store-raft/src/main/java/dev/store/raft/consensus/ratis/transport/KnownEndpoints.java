package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.MemberCalls;
import dev.store.raft.MemberClients;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Tracks the current addresses of the members. They are in the Raft configuration, but only a leader with a quorum can
 * change that. So other sources override a member's address until the configuration changes it. These are the member's
 * own announcement and, if this member was moved, this member's settings.
 */
public final class KnownEndpoints implements MemberClients {
    private final MemberClients direct;
    private final Map<RaftPeerId, Move> moves = new ConcurrentHashMap<>();
    /** Maps the client endpoints in the configuration to the current ones. */
    private volatile Map<String, String> clients = Map.of();

    /**
     * A changed address of a member.
     *
     * @param from its addresses in the configuration
     * @param to its current addresses
     * @param announced whether the member itself announced them
     */
    private record Move(Endpoints from, Endpoints to, boolean announced) {}

    /**
     * @param direct provides the client for an exact address
     */
    public KnownEndpoints(MemberClients direct) {
        this.direct = direct;
    }

    /** The client for the member that has this endpoint in the configuration, at its current address. */
    @Override
    public MemberCalls at(String clientEndpoint) {
        return direct.at(clients.getOrDefault(clientEndpoint, clientEndpoint));
    }

    /** The client for the node that listens at exactly this address. */
    public MemberCalls exactlyAt(String clientEndpoint) {
        return direct.at(clientEndpoint);
    }

    /** Records a member's new addresses, as announced by that member. */
    public void announced(RaftPeer member, Endpoints to) {
        moves.put(member.getId(), new Move(Endpoints.of(member), to, true));
    }

    /** Records a member's new addresses, as assumed from this member's settings. */
    public void assumed(RaftPeer member, Endpoints to) {
        moves.putIfAbsent(member.getId(), new Move(Endpoints.of(member), to, false));
    }

    /** The current addresses of a member of the configuration. */
    public Endpoints of(RaftPeer member) {
        Endpoints known = Endpoints.of(member);
        Move move = moves.get(member.getId());
        return move != null && move.from.equals(known) ? move.to : known;
    }

    /** The addresses that the configuration should have for a member. Only announced addresses count. */
    public Endpoints announcedOf(RaftPeer member) {
        Move move = moves.get(member.getId());
        return move != null && move.announced ? of(member) : Endpoints.of(member);
    }

    /** Updates the mapping from the members of the current configuration. */
    public void update(Collection<RaftPeer> members) {
        Map<String, String> now = new HashMap<>();
        for (RaftPeer member : members) {
            String client = of(member).client();
            if (member.getClientAddress() != null && !member.getClientAddress().equals(client)) {
                now.put(member.getClientAddress(), client);
            }
        }
        if (!now.equals(clients)) {
            clients = Map.copyOf(now);
        }
    }
}
