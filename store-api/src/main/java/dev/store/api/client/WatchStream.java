package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchCancel;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchProgressRequest;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.SynchronizationContext;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code Watch.Watch}, which multiplexes watches and ends with its last one. It requests only as many responses as it can
 * buffer, so a slow listener causes backpressure instead of memory growth. Thread-safe.
 */
final class WatchStream implements Calls.StreamListener<WatchResponse> {
    /** The flow-control window: the number of responses that may be in flight or waiting for listeners. */
    private static final int WINDOW = 32;

    /** Older servers accept no more, and the watches of one stream share one member and one flow-control window. */
    private static final int MAX_WATCHES = 1_000;

    /** How long a slow listener may block the other watches of its stream. */
    private static final long SLOW_LISTENER_GRACE_NANOS = 500_000_000L;

    private final ClientContext client;
    private final Endpoint endpoint;
    private final ManagedChannel channel;

    /** Keeps the operations on the call in order, without a lock around gRPC. */
    private final SynchronizationContext writer =
            new SynchronizationContext((thread, failure) -> onEnd(GrpcErrors.fromGrpc(failure)));

    /** Opened by the first operation. Used only by the writer. */
    private @Nullable OpenStream<WatchRequest, WatchResponse> call;

    @GuardedBy("this")
    private final Map<Long, Slot> slots = new HashMap<>();

    /** The token that authenticates the call; null without one, or if a login was still in flight. */
    @GuardedBy("this")
    private @Nullable String token;

    @GuardedBy("this")
    private long lastId;

    /** The responses that wait for the listeners of all slots; at most WINDOW. */
    @GuardedBy("this")
    private int held;

    /** Whether a check for a slow listener is scheduled. */
    @GuardedBy("this")
    private boolean checking;

    /** Whether the stream takes no further watches. */
    @GuardedBy("this")
    private boolean retired;

    WatchStream(ClientContext client, Endpoint endpoint, ManagedChannel channel, @Nullable String token) {
        this.client = client;
        this.endpoint = endpoint;
        this.channel = channel;
        this.token = token;
    }

    /** Whether new watches still belong here. A rotated token may have other permissions, and needs a new stream. */
    @SuppressWarnings("ReferenceEquality")
    synchronized boolean uses(ManagedChannel wanted, @Nullable String currentToken) {
        token = token == null ? currentToken : token;
        return !retired && wanted == channel && Objects.equals(token, currentToken);
    }

    /** Returns the place of another watch; null if there is no room. */
    synchronized @Nullable Slot reserve(Calls.StreamListener<WatchResponse> listener) {
        if (retired || held >= WINDOW || slots.size() >= MAX_WATCHES) {
            return null;
        }
        Slot slot = new Slot(++lastId, listener);
        slots.put(slot.id, slot);
        return slot;
    }

    private void write(Consumer<OpenStream<WatchRequest, WatchResponse>> operation) {
        writer.execute(() -> {
            OpenStream<WatchRequest, WatchResponse> open = call;
            if (open == null) {
                open = new OpenStream<>(endpoint, WatchGrpc.getWatchMethod(), this);
                call = open;
                open.openPaced(WINDOW);
            }
            operation.accept(open);
        });
    }

    @Override
    public void onMessage(WatchResponse response) {
        Slot slot;
        synchronized (this) {
            slot = slots.get(response.getWatchId());
            if (slot != null) {
                slot.waiting++;
                held++;
            }
        }
        if (slot == null) {
            write(open -> open.request(1)); // The watch has left this stream.
        } else if (response.hasCanceled()) {
            refused(slot, exception(response.getCanceled()));
        } else {
            slot.listener.onMessage(response);
            checkLaterIfFull();
        }
    }

    private void refused(Slot slot, StoreException cause) {
        endpoint.failed(cause.code(), channel);
        // Leave a full or lagging member now. Its other responses end the penalty before the retry.
        client.endpoints().pick(null);
        slot.remove(false);
        slot.listener.onEnd(cause);
    }

    private static StoreException exception(WatchCanceled canceled) {
        ErrorCode code = SubscriptionStream.code(canceled.getReason());
        Map<String, String> details = code == ErrorCode.COMPACTED
                ? Map.of("compact_revision", Long.toString(canceled.getCompactRevision()))
                : Map.of();
        String message = canceled.getMessage().isEmpty()
                ? "watch: canceled by the member with " + canceled.getReason()
                : canceled.getMessage();
        return new StoreException(code, message, details, null);
    }

    /** If the window is used up, the watch that holds most of it must make progress. A single watch may block its stream. */
    private void checkLaterIfFull() {
        Slot slowest;
        long before;
        synchronized (this) {
            if (held < WINDOW || checking || slots.size() < 2) {
                return;
            }
            checking = true;
            slowest = Collections.max(slots.values(), Comparator.comparingInt(slot -> slot.waiting));
            before = slowest.handled;
        }
        client.timer().after(SLOW_LISTENER_GRACE_NANOS, () -> {
            boolean evict;
            synchronized (this) {
                checking = false;
                evict = held >= WINDOW && slowest.handled - before < WINDOW;
            }
            if (evict) {
                slowest.evicted = true;
                slowest.listener.onEnd(null);
                slowest.cancel();
            } else if (!client.closed()) {
                checkLaterIfFull();
            }
        });
    }

    @Override
    public void onEnd(@Nullable StoreException error) {
        List<Slot> left;
        synchronized (this) {
            retired = true;
            left = List.copyOf(slots.values());
            slots.clear();
        }
        left.forEach(slot -> slot.listener.onEnd(error));
    }

    /** One watch of the stream. To its owner, it looks like a call of its own. The stream's lock guards its counters. */
    final class Slot implements Calls.Stream<WatchProgressRequest> {
        private final long id;
        private final Calls.StreamListener<WatchResponse> listener;
        private int waiting;
        private long handled;
        private volatile boolean evicted;

        private Slot(long id, Calls.StreamListener<WatchResponse> listener) {
            this.id = id;
            this.listener = listener;
        }

        void start(WatchCreate create) {
            send(WatchRequest.newBuilder().setCreate(create.toBuilder().setWatchId(id)));
        }

        /** Whether the watch had to leave because its listener blocked the others. */
        boolean evicted() {
            return evicted;
        }

        /** Makes room for another response, after the listener has handled one. */
        void handled() {
            synchronized (WatchStream.this) {
                if (!slots.containsKey(id)) {
                    return;
                }
                waiting--;
                held--;
                handled++;
            }
            write(open -> open.request(1));
        }

        @Override
        public void send(WatchProgressRequest request) {
            send(WatchRequest.newBuilder().setProgress(request.toBuilder().setWatchId(id)));
        }

        private void send(WatchRequest.Builder request) {
            write(open -> open.send(request.build()));
        }

        /** Does nothing, because a watch lasts until it is cancelled. */
        @Override
        public void halfClose() {}

        @Override
        public void cancel() {
            remove(true);
        }

        private void remove(boolean tellMember) {
            int freed;
            boolean last;
            synchronized (WatchStream.this) {
                if (slots.remove(id) == null) {
                    return;
                }
                freed = waiting;
                held -= freed;
                last = slots.isEmpty();
                retired |= last;
            }
            if (tellMember) {
                send(WatchRequest.newBuilder()
                        .setCancel(WatchCancel.newBuilder().setWatchId(id)));
            }
            write(last ? OpenStream::cancel : open -> open.request(freed));
        }
    }
}
