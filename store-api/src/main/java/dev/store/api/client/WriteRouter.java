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

    /** Writes are counted for this long. Otherwise every application would end up at the leader, if it only ran long enough. */
    static final long WINDOW_NANOS = 60_000_000_000L;

    private final Endpoints endpoints;

    // Guarded by this.
    private final Set<Endpoint> followers = new HashSet<>();
    private long term;
    /** A ring of the times of the last writes; the oldest is at {@code writes % length}. */
    private final long[] writtenAtNanos = new long[WRITES_BEFORE_ROUTING];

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
        endpoints.rebalanceLater();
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
        return followers.contains(endpoint) && writesOften(System.nanoTime());
    }

    synchronized boolean writesOften(long nowNanos) {
        return writes >= WRITES_BEFORE_ROUTING
                && nowNanos - writtenAtNanos[(int) (writes % WRITES_BEFORE_ROUTING)] < WINDOW_NANOS;
    }

    /** Records the response to a write. */
    synchronized void acknowledged(Endpoint endpoint, ResponseHeader header) {
        writtenAtNanos[(int) (writes++ % WRITES_BEFORE_ROUTING)] = System.nanoTime();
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
