package dev.store.raft;

import org.jspecify.annotations.Nullable;

/** Reaches other members. Implemented by the edge. */
public interface Members {
    /** Error detail that marks a call as refused by a member that enforces access control, and therefore has state. */
    String UNKNOWN_CALLER = "unknown_caller";

    /**
     * The calls of the member that listens at an endpoint. Returns at once; a member that cannot be reached shows in the
     * calls' results ({@code UNREACHABLE} if the call was surely not received, {@code OUTCOME_UNKNOWN} if a proposal may
     * have been).
     *
     * @param clientEndpoint host:port of the member's gRPC port
     */
    MemberCalls at(String clientEndpoint);

    /** Drops the connection to an endpoint, so that the next call connects at once and not after a backoff. */
    default void disconnect(String clientEndpoint) {}

    /** How connections between members are encrypted; null if they are not. */
    default @Nullable MemberTls tls() {
        return null;
    }
}
