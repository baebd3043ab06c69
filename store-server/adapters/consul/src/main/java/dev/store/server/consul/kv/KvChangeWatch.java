package dev.store.server.consul.kv;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Event;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchProgressRequest;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.server.consul.model.CompanionKeys;
import dev.store.server.consul.request.BlockingQueries;
import dev.store.server.consul.request.ConsulRequest;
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
    private final Progress progress;
    private final CompletableFuture<Long> changed;

    private record Query(
            ConsulRequest request,
            BlockingIndexCache indexes,
            BlockingIndexCache.Selection selected,
            boolean sessions) {
        BlockingQueries.Watch watch(List<KeySelector> parts) {
            return (index, changed) -> {
                Progress progress = new Progress(this, index, parts.size());
                parts.forEach(keys -> new KvChangeWatch(this, keys, progress, changed).watch(index + 1));
            };
        }
    }

    /** Tells the cache once all watches of a query have caught up without a change, so that a later compaction need not wake it. */
    private static final class Progress {
        private final Query query;
        private final long index;

        @GuardedBy("this")
        private int pending;

        @GuardedBy("this")
        private long lowest = Long.MAX_VALUE;

        Progress(Query query, long index, int watches) {
            this.query = query;
            this.index = index;
            this.pending = watches;
        }

        synchronized void reached(long revision) {
            lowest = Math.min(lowest, revision);
            if (--pending == 0) {
                query.indexes.unchanged(query.selected, index, lowest);
            }
        }
    }

    private KvChangeWatch(Query query, KeySelector keys, Progress progress, CompletableFuture<Long> changed) {
        this.query = query;
        this.keys = keys;
        this.index = progress.index;
        this.progress = progress;
        this.changed = changed;
    }

    /** Watches a prefix without the sessions under it, whose changes every poll would otherwise read and drop. */
    static BlockingQueries.Watch ofPrefix(
            ConsulRequest request, BlockingIndexCache indexes, BlockingIndexCache.Selection prefix) {
        return new Query(request, indexes, prefix, false).watch(CompanionKeys.withoutSessions(prefix.selected()));
    }

    /** Watches one key, whose index may be lower than the revision of its last change. */
    static BlockingQueries.Watch ofKey(
            ConsulRequest request, BlockingIndexCache indexes, BlockingIndexCache.Selection key) {
        Query query = new Query(request, indexes, key, false);
        return (index, changed) -> {
            CompletableFuture<Long> seen = request.lockState()
                    .seenRevision(request, key.selected(), index)
                    .exceptionally(_ -> index);
            var _ = request.backend()
                    .permissions(request)
                    .thenAcceptBoth(seen, (permissions, from) -> {
                        if (!changed.isDone()) {
                            query.watch(permissions.selectors(key.selected())).start(from, changed);
                        }
                    })
                    .exceptionally(failure -> {
                        changed.completeExceptionally(failure);
                        return null;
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
        StreamObserver<WatchRequest> requests = ClientCalls.asyncBidiStreamingCall(call, this);
        requests.onNext(WatchRequest.newBuilder()
                .setCreate(WatchCreate.newBuilder()
                        .setNamespace(request.namespace())
                        .setKeys(keys)
                        .setStartRevision(from))
                .build());
        if (from == index + 1 && query.indexes.isUnproven(query.selected, index)) {
            requests.onNext(WatchRequest.newBuilder()
                    .setProgress(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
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
        if (response.getProgress() && !changed.isDone()) {
            progress.reached(response.getRevision());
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
