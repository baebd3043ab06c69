package dev.store.server.keys.locks;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ObserveLockResponse;
import dev.store.api.v1.ReadOptions;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The open streams that observe lock holders on this member. */
final class ObserveStreams {
    private final LockContext context;
    private final Map<ObserveStream, LockId> open = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    ObserveStreams(LockContext context) {
        this.context = context;
    }

    void open(LockId id, ServerCallStreamObserver<ObserveLockResponse> call) {
        ObserveStream stream = new ObserveStream(context.headers(), call);
        call.setOnReadyHandler(stream::onReady);
        call.setOnCancelHandler(() -> {
            stream.end(null);
            open.remove(stream);
            context.queues().unobserve(id, stream);
        });
        open.put(stream, id);
        // The first message must be at least as recent as the request.
        var _ = context.records().fresh(ReadOptions.getDefaultInstance()).whenComplete((revision, failure) -> {
            if (failure != null) {
                open.remove(stream);
                stream.end(GrpcErrors.toGrpc(failure));
                return;
            }
            context.queues().observe(id, stream);
            if (call.isCancelled() || !open.containsKey(stream)) {
                context.queues().unobserve(id, stream);
            }
        });
        if (stopped) {
            stop();
        }
    }

    void stop() {
        stopped = true;
        closeAll(WaitingCalls.stopping());
    }

    /** Closes all open streams. */
    void closeAll(StoreException cause) {
        open.forEach((stream, id) -> {
            open.remove(stream);
            context.queues().unobserve(id, stream);
            stream.end(GrpcErrors.toGrpc(cause));
        });
    }
}
