package dev.store.server.compat.consul.kv;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Event;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.server.compat.consul.model.CompanionKeys;
import dev.store.server.compat.consul.request.BlockingQueries;
import dev.store.server.compat.consul.request.ConsulRequest;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The watch behind a blocking query on keys or sessions: waits for the first change after an index. */
public final class KvChangeWatch implements StreamObserver<WatchResponse> {
    private final Query query;
    private final KeySelector keys;
    private final long index;
    private final CompletableFuture<Long> changed;

    private record Query(
            ConsulRequest request,
            BlockingIndexCache indexes,
            BlockingIndexCache.Selection selected,
            boolean sessions) {
        BlockingQueries.Watch watch(List<KeySelector> parts) {
            return (index, changed) ->
                    parts.forEach(keys -> new KvChangeWatch(this, keys, index, changed).watch(index + 1));
        }
    }

    private KvChangeWatch(Query query, KeySelector keys, long index, CompletableFuture<Long> changed) {
        this.query = query;
        this.keys = keys;
        this.index = index;
        this.changed = changed;
    }

    /** Watches a prefix without the sessions under it, whose changes every poll would otherwise read and drop. */
    static BlockingQueries.Watch ofPrefix(
            ConsulRequest request, BlockingIndexCache indexes, BlockingIndexCache.Selection prefix) {
        return new Query(request, indexes, prefix, false).watch(CompanionKeys.withoutSessions(prefix.selected()));
    }

    /** Watches one key, whose index may be lower than the revision of its last change. */
    static BlockingQueries.Watch ofKey(
            ConsulRequest request,
            BlockingIndexCache indexes,
            BlockingIndexCache.Selection key,
            List<KeySelector> parts) {
        BlockingQueries.Watch watch = new Query(request, indexes, key, false).watch(parts);
        return (index, changed) -> {
            var _ = request.lockState()
                    .seenRevision(request, key.selected(), index)
                    .whenComplete((seen, failure) -> {
                        if (!changed.isDone()) {
                            watch.start(failure == null ? seen : index, changed);
                        }
                    });
        };
    }

    public static BlockingQueries.Watch ofSessions(
            ConsulRequest request,
            BlockingIndexCache indexes,
            BlockingIndexCache.Selection sessions,
            KeySelector keys) {
        return new Query(request, indexes, sessions, true).watch(List.of(keys));
    }

    private void watch(long from) {
        ConsulRequest request = query.request;
        ClientCall<WatchRequest, WatchResponse> call =
                request.store().newCall(WatchGrpc.getWatchMethod(), request.options());
        ClientCalls.asyncBidiStreamingCall(call, this)
                .onNext(WatchRequest.newBuilder()
                        .setCreate(WatchCreate.newBuilder()
                                .setNamespace(request.namespace())
                                .setKeys(keys)
                                .setStartRevision(from))
                        .build());
        var _ = changed.whenComplete((revision, failure) -> call.cancel("the blocking query has finished", null));
    }

    @Override
    public void onNext(WatchResponse response) {
        for (Event event : response.getEventsList()) {
            // A change of a delay key is not visible to clients.
            if (!CompanionKeys.isDelay(event.getEntry().getKey())
                    && query.sessions == event.getEntry().getKey().startsWith(CompanionKeys.SESSIONS)) {
                changed.complete(event.getEntry().getModRevision());
                return;
            }
        }
        if (response.hasCanceled()) {
            canceled(response.getCanceled());
        }
    }

    private void canceled(WatchCanceled canceled) {
        if (canceled.getReason().equals(ErrorCode.COMPACTED.name())) {
            resumeAfterCompaction(canceled.getCompactRevision());
        } else {
            changed.completeExceptionally(new StoreException(code(canceled.getReason()), canceled.getMessage()));
        }
    }

    private static ErrorCode code(String reason) {
        try {
            return ErrorCode.valueOf(reason);
        } catch (IllegalArgumentException e) {
            return ErrorCode.INTERNAL;
        }
    }

    private void resumeAfterCompaction(long compacted) {
        OptionalLong responds = query.indexes.respondsAfterCompaction(query.selected, index, compacted);
        if (responds.isPresent()) {
            changed.complete(responds.getAsLong());
        } else if (!changed.isDone()) {
            watch(compacted + 1);
        }
    }

    @Override
    public void onError(Throwable failure) {
        changed.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        changed.completeExceptionally(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
    }
}
