package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.SynchronizationContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the watches of a client to streams. Watches share as few streams as possible, but a watch whose slow listener
 * blocks others gets a dedicated stream. When a stream fails, its watches resume together on another one.
 *
 * <p>All code runs in one synchronization context, without locks, blocking or calls to listeners.
 */
final class WatchStreams {
    /** Older servers accept no more, and the watches of one stream share one member and one flow-control window. */
    private static final int WATCHES_PER_STREAM = 1_000;

    private static final Backoff BACKOFF = new Backoff(50_000_000L, 2_000_000_000L);
    /** How long a slow listener may block the other watches of its stream. */
    private static final long SLOW_LISTENER_GRACE_NANOS = 500_000_000L;

    /** How long a watch that used to work retries after UNAUTHENTICATED, because a token rotation may be late. */
    private static final long NEW_TOKEN_NANOS = 60_000_000_000L;

    private final ClientContext clientContext;
    private final SynchronizationContext context;
    private final Set<ResumableWatch> watches = new LinkedHashSet<>();

    /** The streams that may take further watches. */
    private final List<WatchStream> shared = new ArrayList<>();

    /** The member that the next stream avoids; null once a response has arrived. */
    private @Nullable Endpoint failedEndpoint;

    private long nextWatchId = 1;

    /** The failures since the last response, for the backoff. */
    private int failures;

    /** How many streams in a row could not connect. */
    private int unreachable;

    /** Whether any stream has ever delivered a response. */
    private boolean served;

    /** When the current series of stream failures began. */
    private long firstFailureNanos;

    private boolean closed;

    WatchStreams(ClientContext clientContext) {
        this.clientContext = clientContext;
        this.context = new SynchronizationContext((thread, failure) -> broken(failure));
    }

    SynchronizationContext context() {
        return context;
    }

    Executor executorFor(@Nullable Executor chosen) {
        return chosen != null ? chosen : clientContext.workers();
    }

    void returnCredit(WatchStream stream) {
        context.execute(stream::returnCredit);
    }

    void add(ResumableWatch watch) {
        context.execute(() -> {
            watches.add(watch);
            if (closed) {
                watch.end(closedError(), true);
            } else {
                attach(watch);
            }
        });
    }

    /** Puts a watch on a stream. */
    void attach(ResumableWatch watch) {
        if (watch.ended() || closed) {
            return;
        }
        if (watch.waiting() > 2 * WatchStream.WINDOW) {
            // Each new stream delivers a window of responses, which must not pile up behind a blocked listener.
            clientContext.timer().after(SLOW_LISTENER_GRACE_NANOS, () -> context.execute(() -> attach(watch)));
            return;
        }
        watch.attach(watch.slow() ? open(true) : sharedStream(), nextWatchId++);
    }

    private WatchStream sharedStream() {
        for (WatchStream stream : shared) {
            if (!stream.closed() && !stream.full() && stream.size() < WATCHES_PER_STREAM) {
                return stream;
            }
        }
        WatchStream stream = open(false);
        shared.add(stream);
        return stream;
    }

    private WatchStream open(boolean dedicated) {
        Endpoints endpoints = clientContext.endpoints();
        boolean waits = endpoints.outageWaitNanos(Outage.LONGEST_WAIT_NANOS) > 0;
        WatchStream stream = new WatchStream(this, endpoints.pick(waits ? null : failedEndpoint), dedicated);
        stream.open();
        return stream;
    }

    /** Moves watches to the member that the client currently uses. */
    void rebalance() {
        Endpoint present = clientContext.endpoints().pick(null);
        for (WatchStream stream : List.copyOf(shared)) {
            if (stream.endpoint() != present && !stream.closed()) {
                shared.remove(stream);
                stream.watches().forEach(ResumableWatch::moveToOtherStream);
                closeIfEmpty(stream);
            }
        }
    }

    /** Records that a stream has delivered a response. */
    void alive(WatchStream stream) {
        served = true;
        if (failures != 0 || failedEndpoint != null) {
            failures = 0;
            unreachable = 0;
            failedEndpoint = null;
        }
        stream.endpoint().succeeded();
    }

    /** Handles a closed stream. Its watches resume on another one unless the error is permanent. */
    void ended(WatchStream stream, boolean expected, List<ResumableWatch> left, StoreException cause) {
        shared.remove(stream);
        if (expected || left.isEmpty()) {
            return;
        }
        stream.endpoint().failed(cause.code(), stream.channel());
        failedEndpoint = stream.endpoint();
        if (failures++ == 0) {
            firstFailureNanos = System.nanoTime();
        }
        unreachable = cause.code() == ErrorCode.UNREACHABLE ? unreachable + 1 : 0;
        boolean permanent =
                switch (cause.code()) {
                    case UNIMPLEMENTED, INVALID_ARGUMENT, TOO_LARGE, RESULT_TOO_LARGE, PERMISSION_DENIED -> true;
                    case UNAUTHENTICATED -> !served || System.nanoTime() - firstFailureNanos > NEW_TOKEN_NANOS;
                    case UNREACHABLE ->
                        clientContext.failFast()
                                && unreachable >= clientContext.endpoints().size();
                    default -> false;
                };
        for (ResumableWatch watch : left) {
            watch.detached(cause);
            if (permanent || closed) {
                watch.end(closed ? closedError() : cause, false);
            }
        }
        if (!permanent && !closed) {
            attachLater(left);
        }
    }

    /**
     * Resumes watches: immediately if there is a member that has not been tried yet, otherwise after a backoff delay.
     */
    void attachLater(List<ResumableWatch> left) {
        if (failures < clientContext.endpoints().size()
                && failedEndpoint != null
                && clientContext.endpoints().size() > 1) {
            context.execute(() -> left.forEach(this::attach));
            return;
        }
        clientContext
                .timer()
                .after(BACKOFF.pauseNanos(failures), () -> context.execute(() -> left.forEach(this::attach)));
    }

    /**
     * Handles a stream whose window is used up, mostly by {@code slowest}. If that watch makes little progress within
     * the grace period, it gets a dedicated stream.
     */
    void full(WatchStream stream, ResumableWatch slowest) {
        long before = slowest.delivered();
        clientContext
                .timer()
                .after(
                        SLOW_LISTENER_GRACE_NANOS,
                        () -> context.execute(() -> {
                            stream.checked();
                            if (stream.full()
                                    && slowest.on(stream)
                                    && slowest.delivered() - before < WatchStream.WINDOW) {
                                slowest.moveToDedicatedStream();
                            }
                        }));
    }

    /** Moves a watch that this stream's member cannot serve right now to another member. New watches go there too. */
    void leave(ResumableWatch watch, WatchStream stream, StoreException cause) {
        shared.remove(stream);
        stream.endpoint().failed(cause.code(), stream.channel());
        failedEndpoint = stream.endpoint();
        failures++;
        watch.detached(cause);
        attachLater(List.of(watch));
    }

    /** Removes a closed watch, and closes its stream if no watches are left. */
    void remove(ResumableWatch watch, @Nullable WatchStream stream) {
        watches.remove(watch);
        if (stream != null) {
            closeIfEmpty(stream);
        }
    }

    void closeIfEmpty(WatchStream stream) {
        if (stream.size() == 0 && !stream.closed()) {
            shared.remove(stream);
            stream.close();
        }
    }

    private void broken(Throwable failure) {
        StoreException cause = GrpcErrors.fromGrpc(failure);
        context.execute(() -> endAll(cause));
    }

    private void endAll(StoreException cause) {
        for (ResumableWatch watch : new ArrayList<>(watches)) {
            watch.end(cause, false);
        }
    }

    private static StoreException closedError() {
        return new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)");
    }

    void close() {
        context.execute(() -> {
            closed = true;
            endAll(closedError());
        });
    }
}
