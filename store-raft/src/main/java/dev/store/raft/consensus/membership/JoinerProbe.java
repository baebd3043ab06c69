package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberClients;
import dev.store.raft.MemberTerm;
import dev.store.raft.PeerAddress;
import dev.store.raft.consensus.datadir.RaftIds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** Asks a joining node for its Raft id, which only its data directory holds. */
final class JoinerProbe {
    /** How long to retry, because a node that has just started may not be listening yet. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final long PAUSE_MS = 100;

    private final MemberClients members;

    JoinerProbe(MemberClients members) {
        this.members = members;
    }

    /** Completes with the node's Raft id, or fails with {@link ErrorCode#LEARNER_NOT_READY}. Never throws. */
    CompletableFuture<RaftPeerId> id(PeerAddress joiner) {
        CompletableFuture<RaftPeerId> id = new CompletableFuture<>();
        probe(joiner, System.nanoTime() + TIMEOUT.toNanos(), id);
        return id;
    }

    private void probe(PeerAddress joiner, long deadline, CompletableFuture<RaftPeerId> id) {
        CompletableFuture<MemberTerm> standing;
        try {
            standing = members.at(joiner.clientEndpoint()).currentTerm();
        } catch (RuntimeException e) {
            standing = CompletableFuture.failedFuture(e);
        }
        // The timeout applies to a copy, so that it does not complete the future that belongs to the RPC client.
        long left = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
        var _ = standing.copy().orTimeout(left, TimeUnit.MILLISECONDS).whenComplete((response, failure) -> {
            if (failure == null) {
                found(joiner, response.member(), id);
            } else if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PAUSE_MS) < deadline) {
                CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS)
                        .execute(() -> probe(joiner, deadline, id));
            } else {
                id.completeExceptionally(notReady(joiner, "does not respond (" + reason(failure) + ")"));
            }
        });
    }

    private static void found(PeerAddress joiner, String member, CompletableFuture<RaftPeerId> id) {
        if (RaftIds.name(member).equals(joiner.name())) {
            id.complete(RaftPeerId.valueOf(member));
        } else {
            id.completeExceptionally(notReady(joiner, "is \"" + RaftIds.name(member) + "\""));
        }
    }

    private static StoreException notReady(PeerAddress joiner, String what) {
        return new StoreException(
                ErrorCode.LEARNER_NOT_READY,
                "the node at " + joiner.clientEndpoint() + " " + what + " (expected: \"" + joiner.name()
                        + "\", started to join)");
    }

    private static @Nullable String reason(Throwable failure) {
        return GrpcErrors.fromGrpc(failure).getMessage();
    }
}
