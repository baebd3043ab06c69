package dev.store.raft;

import org.jspecify.annotations.Nullable;

/** Provides RPC clients for the other members. The server implements it. */
public interface MemberClients {
    /** Error detail that marks a call as refused by a member that enforces access control, and therefore has state. */
    String UNKNOWN_CALLER = "unknown_caller";

    /** Error detail with the {@link FoundingId} of a member that refused a call from another history. */
    String FOUNDING_ID = "founding_id";

    /** Applies a check to all calls from and to other members. The replica calls this before its first call. */
    default void checkFounding(FoundingCheck check) {}

    /**
     * Returns the client for the member at an endpoint, without blocking. If the member is unreachable, the calls fail:
     * with {@code UNREACHABLE} if the call was certainly not received, and with {@code OUTCOME_UNKNOWN} if a proposal
     * may have been.
     *
     * @param clientEndpoint host:port of the member's gRPC port
     */
    MemberCalls at(String clientEndpoint);

    /** Drops the connection to an endpoint, so that the next call connects at once and not after a backoff. */
    default void disconnect(String clientEndpoint) {}

    /**
     * Runs an action on this thread, outside the context of the call that the thread is serving. Requests that share a round with
     * the leader continue on one request's thread, and must not inherit its deadline or its cancellation.
     */
    default void runDetached(Runnable action) {
        action.run();
    }

    /** The TLS configuration for connections between members; null if they use plaintext. */
    default @Nullable MemberTls tls() {
        return null;
    }
}
