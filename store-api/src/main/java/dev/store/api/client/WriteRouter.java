package dev.store.api.client;

import dev.store.api.v1.ResponseHeader;
import java.util.HashSet;
import java.util.Set;

/**
 * Moves a client that writes often to the leader, which saves the follower's round trip.
 *
 * <p>The client finds the leader by elimination: the response to a write says whether it came from the leader. So the client uses only
 * its own endpoints, and needs no permission to list the members. If none of them is the leader, it stays at a follower. It moves only
 * to a connected endpoint, so the search never waits for a member that is down.
 *
 * <p>The client moves with all its calls, and just before a write. A member acknowledges a write after it has applied it, so a watch
 * that the client opens afterwards still sees the client's own writes. Thread-safe.
 */
final class WriteRouter {
    /** Most service instances write only a few times. They keep one connection, and do not all connect to the leader. */
    static final int WRITES_BEFORE_ROUTING = 20;

    private final Endpoints endpoints;

    // Guarded by this.
    private final Set<Endpoint> followers = new HashSet<>();
    private long term;
    private long writes;

    WriteRouter(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** The endpoint for the first attempt of a write. */
    Endpoint pick() {
        Endpoint usual = endpoints.pick(null);
        if (endpoints.isOrdered() || !isWorthAvoiding(usual)) {
            return usual;
        }
        long now = System.nanoTime();
        for (Endpoint other : endpoints.all()) {
            if (!isWorthAvoiding(other) && !other.avoided(now) && other.connect()) {
                endpoints.prefer(other);
                return other;
            }
        }
        return usual;
    }

    private synchronized boolean isWorthAvoiding(Endpoint endpoint) {
        return writes >= WRITES_BEFORE_ROUTING && followers.contains(endpoint);
    }

    /** Records the response to a write. */
    synchronized void acknowledged(Endpoint endpoint, ResponseHeader header) {
        writes++;
        // The term also falls, when the cluster is restored from a snapshot.
        if (header.getRaftTerm() != term) {
            term = header.getRaftTerm();
            followers.clear();
        }
        if (header.getFromLeader()) {
            followers.remove(endpoint);
        } else {
            followers.add(endpoint);
        }
    }
}
