package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.PeerAddress;
import java.util.Objects;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The network addresses of a member. They may change, while the member's identity does not.
 *
 * @param raft host:port for the other members; empty if it is unknown
 * @param client host:port for clients and for RPCs between members; empty if it is unknown
 */
public record Endpoints(String raft, String client) {
    public static Endpoints of(RaftPeer peer) {
        return new Endpoints(
                Objects.requireNonNullElse(peer.getAddress(), ""),
                Objects.requireNonNullElse(peer.getClientAddress(), ""));
    }

    public static Endpoints of(PeerAddress address) {
        return new Endpoints(address.raftEndpoint(), address.clientEndpoint());
    }

    @Override
    public String toString() {
        return client + " (raft " + raft + ")";
    }

    /** Returns a copy of a peer with these addresses and the given priority. */
    public RaftPeer of(RaftPeer member, int priority) {
        return RaftPeer.newBuilder(member)
                .setAddress(raft)
                .setClientAddress(client)
                .setPriority(priority)
                .build();
    }
}
