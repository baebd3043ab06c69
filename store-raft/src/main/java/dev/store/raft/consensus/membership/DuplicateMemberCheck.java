package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.transport.KnownEndpoints;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks whether a member is already running at another address. A copied data directory looks the same as a moved one,
 * but two copies that run at the same time could vote twice for one member.
 */
final class DuplicateMemberCheck {
    /** The timeout of the check, which may delay startup. It is longer than a GC pause. */
    static final Duration TIMEOUT = Duration.ofMillis(1_500);

    private final KnownEndpoints endpoints;

    DuplicateMemberCheck(KnownEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /**
     * Fails with {@link ErrorCode#MEMBER_EXISTS} if the member responds at an address. Otherwise it completes, at the
     * latest at the timeout.
     */
    CompletableFuture<Void> requireNotRunning(String id, String clientEndpoint) {
        MemberTerm none = new MemberTerm("", 0);
        CompletableFuture<MemberTerm> standing;
        try {
            standing = endpoints.exactlyAt(clientEndpoint).currentTerm();
        } catch (RuntimeException e) {
            standing = CompletableFuture.completedFuture(none);
        }
        // The timeout applies to a copy, so that it does not complete the future that belongs to the RPC client.
        return standing.copy()
                .completeOnTimeout(none, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> none)
                .thenAccept(response -> {
                    if (response.member().equals(id)) {
                        throw found(id, clientEndpoint);
                    }
                });
    }

    static StoreException found(String id, String clientEndpoint) {
        return new StoreException(
                ErrorCode.MEMBER_EXISTS,
                "member \"" + RaftIds.name(id) + "\" of this cluster is already running at " + clientEndpoint);
    }
}
