package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.core.admission.WorkClass;
import io.grpc.Attributes;
import io.grpc.ServerTransportFilter;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of client connections, and rejects ordinary calls on connections over the limit. A transport filter cannot
 * reject the connection itself, and an error tells the client more than a closed socket would. Peer calls do not pass
 * this check, so members never use a client's slot.
 *
 * <p>A connection that was opened over the limit takes a slot as soon as one is free. Clients keep their connections
 * open, and would otherwise be rejected forever.
 */
final class ConnectionLimit extends ServerTransportFilter {
    private static final Attributes.Key<Slot> SLOT = Attributes.Key.create("store-connection-place");

    private final int max;
    private final AtomicInteger taken = new AtomicInteger();

    /** Tracks whether a connection holds a slot. */
    private final class Slot {
        private boolean admitted;
        private boolean gone;

        synchronized boolean admitted() {
            if (!admitted && !gone && taken.get() < max) {
                admitted = taken.incrementAndGet() <= max;
                if (!admitted) {
                    taken.decrementAndGet();
                }
            }
            return admitted;
        }

        synchronized void leave() {
            if (admitted) {
                taken.decrementAndGet();
            }
            admitted = false;
            gone = true;
        }
    }

    ConnectionLimit(int max) {
        this.max = max;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(SLOT, new Slot()).build();
    }

    @Override
    public void transportTerminated(Attributes attributes) {
        // Null if the connection broke before it was ready, in which case it was never counted.
        Slot slot = attributes == null ? null : attributes.get(SLOT);
        if (slot != null) {
            slot.leave();
        }
    }

    /** Takes a slot for the connection of a call, if it has none. Without a free slot, only vital work passes. */
    void admit(Attributes call, WorkClass work) {
        Slot slot = call.get(SLOT);
        if (slot != null && !slot.admitted() && !work.isVital()) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "connections: more than " + max + " (expected: at most " + max
                            + " on this member, or a larger client.max-connections)");
        }
    }
}
