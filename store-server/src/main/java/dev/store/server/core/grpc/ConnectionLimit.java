package dev.store.server.core.grpc;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the connections that clients make calls on, and refuses the calls of those past the limit. A filter cannot refuse
 * the connection itself, and a caller that is told why learns more than one that is cut off. Members make no such calls, so
 * they never take the place of a client.
 *
 * <p>A connection that came when there was no room gets the first that there is: clients keep theirs, and would be refused
 * for ever.
 */
final class ConnectionLimit extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Place> PLACE = Attributes.Key.create("store-connection-place");

    private final int max;
    private final AtomicInteger taken = new AtomicInteger();

    /** Whether a connection is among those that are served. */
    private final class Place {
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
        return attributes.toBuilder().set(PLACE, new Place()).build();
    }

    @Override
    public void transportTerminated(Attributes attributes) {
        // Null where the connection broke before it was ready, and so was never counted.
        Place place = attributes == null ? null : attributes.get(PLACE);
        if (place != null) {
            place.leave();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Place place = call.getAttributes().get(PLACE);
        if (place != null && !place.admitted()) {
            throw new StoreException(
                    ErrorCode.OVERLOADED, "connections: more than " + max + " (expected: at most " + max + ")");
        }
        return next.startCall(call, headers);
    }
}
