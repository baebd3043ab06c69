package dev.store.api.client;

import dev.store.api.v1.WatchCancel;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchProgressRequest;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional stream that multiplexes watches. It requests only as many responses as it can buffer, so a slow
 * listener causes backpressure instead of memory growth. Used only within the synchronization context of
 * {@link WatchStreams}.
 */
final class WatchStream extends ClientCall.Listener<WatchResponse> {
    /** The flow-control window: the number of responses that may be in flight or waiting for listeners. */
    static final int WINDOW = 32;

    private final WatchStreams streams;
    private final Endpoint endpoint;
    private final ManagedChannel channel;
    private final boolean dedicated;
    private final Map<Long, ResumableWatch> watches = new HashMap<>();
    private final ClientCall<WatchRequest, WatchResponse> call;

    /** The responses whose credit has not been returned; at most WINDOW. */
    private int held;

    /** Whether a check for a slow listener is scheduled. */
    private boolean checking;

    private boolean closed;

    WatchStream(WatchStreams streams, Endpoint endpoint, boolean dedicated) {
        this.streams = streams;
        this.endpoint = endpoint;
        this.channel = endpoint.channel();
        this.dedicated = dedicated;
        this.call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    }

    void open() {
        call.start(this, new Metadata());
        call.request(WINDOW);
    }

    Endpoint endpoint() {
        return endpoint;
    }

    ManagedChannel channel() {
        return channel;
    }

    boolean closed() {
        return closed;
    }

    List<ResumableWatch> watches() {
        return List.copyOf(watches.values());
    }

    int size() {
        return watches.size();
    }

    void create(ResumableWatch watch, WatchRequest request) {
        watches.put(request.getCreate().getWatchId(), watch);
        send(request);
    }

    void cancel(long watchId) {
        if (watches.remove(watchId) != null && !closed) {
            send(WatchRequest.newBuilder()
                    .setCancel(WatchCancel.newBuilder().setWatchId(watchId))
                    .build());
        }
    }

    void remove(long watchId) {
        watches.remove(watchId);
    }

    void requestProgress(long watchId) {
        send(WatchRequest.newBuilder()
                .setProgress(WatchProgressRequest.newBuilder().setWatchId(watchId))
                .build());
    }

    private void send(WatchRequest request) {
        if (!closed) {
            call.sendMessage(request);
        }
    }

    /** Returns the credit of a response that was delivered or dropped. */
    void returnCredit() {
        held--;
        if (!closed) {
            call.request(1);
        }
    }

    /** Whether the window is used up, so that nothing arrives until a listener makes progress. */
    boolean full() {
        return held >= WINDOW;
    }

    /** Records that the check for a slow listener has finished, so that another one may start. */
    void checked() {
        checking = false;
    }

    /** The watch with the most undelivered responses. */
    private @Nullable ResumableWatch slowest() {
        @Nullable ResumableWatch slowest = null;
        for (ResumableWatch watch : watches.values()) {
            if (slowest == null || watch.waiting() > slowest.waiting()) {
                slowest = watch;
            }
        }
        return slowest;
    }

    void close() {
        closed = true;
        call.cancel("no watch is left on this stream", null);
    }

    @Override
    public void onMessage(WatchResponse response) {
        streams.context().execute(() -> received(response));
    }

    private void received(WatchResponse response) {
        held++;
        if (!closed) {
            streams.alive(this);
        }
        ResumableWatch watch = closed ? null : watches.get(response.getWatchId());
        if (watch == null) {
            returnCredit(); // The watch has left this stream.
        } else {
            watch.received(response, this);
        }
        // A watch may block a dedicated stream indefinitely.
        if (full() && !dedicated && !checking && !closed && watches.size() > 1) {
            ResumableWatch slowest = slowest();
            if (slowest != null) {
                checking = true;
                streams.full(this, slowest);
            }
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        Object remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        streams.context().execute(() -> {
            boolean expected = closed;
            closed = true;
            List<ResumableWatch> left = new ArrayList<>(watches.values());
            watches.clear();
            streams.ended(this, expected, left, StatusTranslator.of(status, trailers, remote, endpoint));
        });
    }
}
