package dev.store.server.keys.kv;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.raft.Caller;
import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchOutput;
import dev.store.raft.watch.WatchRequests;
import dev.store.raft.watch.WatchSpec;
import dev.store.server.keys.watch.OpenWatch;
import dev.store.server.keys.watch.WatchFrame;
import dev.store.server.keys.watch.WatchLimits;
import dev.store.server.keys.watch.WatchPump;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One {@code store.v1} watch stream, with the watches that it multiplexes. */
final class WatchStream extends WatchPump<WatchRequest> {
    private final Caller caller;
    private final WatchHub hub;
    private final WatchLimits limits;

    // Accessed only by the stream's send loop.
    private final Map<Long, OpenWatch> watches = new LinkedHashMap<>();
    private long lastChosenId;

    private record Admitted(String namespace, WatchSpec spec, Runnable whenClosed) {}

    WatchStream(
            Caller caller,
            ServerCallStreamObserver<WatchFrame> call,
            WatchHub hub,
            WatchLimits limits,
            Executor executor,
            Consumer<? super WatchPump<WatchRequest>> whenEnded) {
        super(call, executor, whenEnded);
        this.caller = caller;
        this.hub = hub;
        this.limits = limits;
    }

    @Override
    protected void emit(OpenWatch watch, WatchOutput output) {
        call().onNext(WatchFrames.of(watch.id(), output).in(watch.namespace()));
        if (output instanceof WatchOutput.Canceled) {
            watches.remove(watch.id());
            watch.close();
        } else {
            watch.readable();
        }
    }

    @Override
    protected void closeWatches() {
        watches.values().forEach(OpenWatch::close);
        watches.clear();
    }

    @Override
    protected void handle(WatchRequest request) {
        switch (request.getRequestCase()) {
            case CREATE -> create(request.getCreate());
            case CANCEL -> cancelWatch(request.getCancel().getWatchId());
            case PROGRESS -> progress(request.getProgress().getWatchId());
            case REQUEST_NOT_SET ->
                throw new StoreException(
                        ErrorCode.INVALID_ARGUMENT, "request: not set (expected: one of create, cancel, progress)");
        }
    }

    private void create(WatchCreate create) {
        long id = create.getWatchId() == 0 ? chooseId() : create.getWatchId();
        Admitted admitted = admitted(id, create);
        if (admitted != null) {
            OpenWatch watch = new OpenWatch(id, admitted.namespace, this::enqueue);
            watches.put(id, watch);
            watch.open(hub, admitted.spec, admitted.whenClosed);
        }
    }

    private @Nullable Admitted admitted(long id, WatchCreate create) {
        try {
            if (watches.containsKey(id)) {
                throw new StoreException(
                        ErrorCode.DUPLICATE_WATCH,
                        "watch_id: " + id + " (expected: an id that is not in use on this stream)");
            }
            limits.check(watches.size(), hub.size());
            Caller watchCaller = caller.in(create.getNamespace());
            WatchSpec spec = WatchRequests.parse(watchCaller.namespace(), create);
            limits.requireReadable(watchCaller, create.getKeys());
            return new Admitted(
                    watchCaller.namespace(), spec, limits.perNamespace().apply(watchCaller.namespace()));
        } catch (StoreException e) {
            sendCanceled(id, e.code(), String.valueOf(e.getMessage()));
            return null;
        }
    }

    private void cancelWatch(long id) {
        OpenWatch watch = watches.remove(id);
        if (watch == null) {
            sendCanceled(id, ErrorCode.WATCH_NOT_FOUND, "watch_id: " + id + " (expected: a watch of this stream)");
            return;
        }
        watch.close();
        sendCanceled(id, ErrorCode.CANCELED, "canceled by the client");
    }

    private void progress(long id) {
        if (id == 0) {
            watches.values().forEach(OpenWatch::requestProgress);
            return;
        }
        OpenWatch watch = watches.get(id);
        if (watch == null) {
            sendCanceled(id, ErrorCode.WATCH_NOT_FOUND, "watch_id: " + id + " (expected: a watch of this stream)");
        } else {
            watch.requestProgress();
        }
    }

    private void sendCanceled(long id, ErrorCode code, String message) {
        respond(WatchFrame.of(WatchResponse.newBuilder()
                .setWatchId(id)
                .setCanceled(WatchCanceled.newBuilder().setReason(code.name()).setMessage(message))
                .build()));
    }

    private long chooseId() {
        do {
            lastChosenId++;
        } while (watches.containsKey(lastChosenId));
        return lastChosenId;
    }
}
