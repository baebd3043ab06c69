package dev.store.raft.consensus.ratis.replication;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Decides when to replace the connections to an unresponsive member.
 *
 * <p>A machine that disappears does not close its connections, and Linux keeps them for about 15 minutes. Ratis 3.3.1
 * sets no keepalive, and gRPC resolves a name again only when a connection closes, so a member that returns under its
 * name at another address would stay cut off. A keepalive would not be enough: it does not close a connection that was
 * accepted but never got a response, and older members close connections that send pings.
 *
 * <p>Used by one thread.
 */
final class UnresponsivePeers {
    /** Repeated reconnects wait longer, up to this many timeouts, so that an overloaded member can finish its handshake. */
    private static final int MAX_BACKOFF = 4;

    private final long timeoutNanos;
    private final LongSupplier nanoTime;
    private final Consumer<RaftPeerId> reconnect;
    private final Map<RaftPeerId, Stall> silences = new HashMap<>();

    /**
     * A member's last progress, the time since which it is unchanged, and the number of reconnects during that time.
     */
    private record Stall(Object progress, long sinceNanos, int reconnects) {}

    UnresponsivePeers(Duration timeout, LongSupplier nanoTime, Consumer<RaftPeerId> reconnect) {
        this.timeoutNanos = timeout.toNanos();
        this.nanoTime = nanoTime;
        this.reconnect = reconnect;
    }

    /** Reports that a response is expected from a member; {@code progress} is a value that changes when it arrives. */
    void expecting(RaftPeerId member, Object progress) {
        long now = nanoTime.getAsLong();
        Stall silence = silences.get(member);
        if (silence == null || !silence.progress.equals(progress)) {
            silences.put(member, new Stall(progress, now, 0));
        } else if (now - silence.sinceNanos >= timeoutNanos * Math.min(silence.reconnects + 1, MAX_BACKOFF)) {
            silences.put(member, new Stall(progress, now, silence.reconnects + 1));
            reconnect.accept(member);
        }
    }

    /** Stops tracking all members except these. */
    void retain(Set<RaftPeerId> members) {
        silences.keySet().retainAll(members);
    }
}
