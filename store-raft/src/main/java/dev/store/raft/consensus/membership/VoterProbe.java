package dev.store.raft.consensus.membership;

import dev.store.raft.MemberClients;
import dev.store.raft.MemberTerm;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Checks by RPC which members are alive right now. The leader's replication state is some heartbeats old, so a member
 * that was just killed still looks healthy there.
 */
public final class VoterProbe {
    /** The timeout of a probe. It is longer than a GC pause, and short enough for an operator to wait for. */
    static final Duration TIMEOUT = Duration.ofMillis(1_500);

    private final MemberClients members;
    private final RaftPeerId self;

    public VoterProbe(MemberClients members, RaftPeerId self) {
        this.members = members;
        this.self = self;
    }

    JoinerProbe joiners() {
        return new JoinerProbe(members);
    }

    /** Completes within the timeout with the sorted ids of the members that responded. Never fails. */
    CompletableFuture<Set<String>> responsive(Collection<RaftPeer> peers) {
        Map<String, CompletableFuture<Boolean>> responses = new TreeMap<>();
        for (RaftPeer peer : peers) {
            responses.put(peer.getId().toString(), peer.getId().equals(self) ? yes() : probe(peer));
        }
        return CompletableFuture.allOf(responses.values().toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> {
                    Set<String> responsive = new TreeSet<>();
                    responses.forEach((id, response) -> {
                        if (response.join()) {
                            responsive.add(id);
                        }
                    });
                    return responsive;
                });
    }

    private CompletableFuture<Boolean> probe(RaftPeer peer) {
        if (peer.getClientAddress() == null) {
            return CompletableFuture.completedFuture(false);
        }
        String id = peer.getId().toString();
        CompletableFuture<MemberTerm> standing;
        try {
            standing = members.at(peer.getClientAddress()).currentTerm();
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(false);
        }
        // The timeout applies to a derived future, so that it does not complete the one that belongs to the RPC client.
        return standing.thenApply(response -> response.member().equals(id))
                .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> false);
    }

    private static CompletableFuture<Boolean> yes() {
        return CompletableFuture.completedFuture(true);
    }
}
