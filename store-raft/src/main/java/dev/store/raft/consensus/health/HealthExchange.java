package dev.store.raft.consensus.health;

import dev.store.raft.MemberClients;
import dev.store.raft.v1.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Exchanges health reports with all other members. The calls use the client port, as forwarded requests do, and so
 * test that path too. Both the request and the response carry a report, so one working direction is enough.
 */
final class HealthExchange {

    private final MemberClients clients;
    private final Predicate<String> replicates;
    private final Map<String, Peer> peers = new ConcurrentHashMap<>();

    /** @param replicates whether a member is known to respond on its Raft port */
    HealthExchange(MemberClients clients, Predicate<String> replicates) {
        this.replicates = replicates;
        this.clients = clients;
    }

    /** Sends this member's report to the other members of the configuration. */
    void send(HealthReport own, List<RaftPeer> members) {
        peers.keySet()
                .retainAll(members.stream()
                        .map(member -> member.getId().toString())
                        .toList());
        for (RaftPeer member : members) {
            String id = member.getId().toString();
            if (!id.equals(own.getMember()) && member.getClientAddress() != null) {
                call(id, member.getClientAddress(), own);
            }
        }
    }

    private void call(String id, String address, HealthReport own) {
        Peer peer = peers.computeIfAbsent(id, first -> new Peer());
        peer.checked(replicates.test(id));
        long start = System.nanoTime();
        var _ = clients.at(address).exchangeHealth(own).whenComplete((report, failure) -> {
            if (failure == null && report.getMember().equals(id)) {
                peer.responded(System.nanoTime() - start);
                peer.reported(report);
            }
        });
    }

    /** Records a caller's report, if the caller is in the configuration. */
    void received(HealthReport report) {
        Peer peer = peers.get(report.getMember());
        if (peer != null) {
            peer.reported(report);
        }
    }

    /** The other members, by Raft id. */
    Map<String, Peer> peers() {
        return peers;
    }

    /** The current reports of the other members. */
    List<HealthReport> reports() {
        return peers.values().stream().flatMap(peer -> peer.report().stream()).toList();
    }
}
