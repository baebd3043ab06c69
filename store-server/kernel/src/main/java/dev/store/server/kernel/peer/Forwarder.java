package dev.store.server.kernel.peer;

import dev.store.server.peer.v1.Outcome;
import dev.store.server.peer.v1.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests to one other member over a {@link ForwardingStream}, which it opens at the first request and
 * reopens when needed.
 */
final class Forwarder {
    /** A leader that refuses a stream is not asked again sooner. */
    private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<ForwardingStream> opener;

    // Guarded by this.
    private @Nullable ForwardingStream stream;
    private long openedAt = System.nanoTime() - REOPEN_NANOS;
    private boolean closed;

    Forwarder(Supplier<ForwardingStream> opener) {
        this.opener = opener;
    }

    /** Sends a request; returns null, and sends nothing, if no stream accepts it now. */
    @Nullable
    CompletableFuture<Outcome> trySend(Request.Builder request) {
        synchronized (this) {
            if (stream != null && !stream.isClosed()) {
                return stream.trySend(request);
            }
            long now = System.nanoTime();
            if (closed || now - openedAt < REOPEN_NANOS) {
                return null;
            }
            openedAt = now;
        }
        // Outside the lock, because gRPC may run the callbacks of other calls on this thread.
        use(opener.get());
        return null;
    }

    private synchronized void use(ForwardingStream opened) {
        if (closed || (stream != null && !stream.isClosed())) {
            opened.close();
        } else {
            stream = opened;
        }
    }

    /** Closes the stream, which would otherwise keep its connection open after the channel was shut down. */
    synchronized void close() {
        closed = true;
        if (stream != null) {
            stream.close();
        }
    }
}
