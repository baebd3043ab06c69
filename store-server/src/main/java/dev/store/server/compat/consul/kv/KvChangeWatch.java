package dev.store.server.compat.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Event;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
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
import java.util.concurrent.CompletableFuture;

/** The watch behind a blocking query on keys or sessions: waits for the first change after an index. */
public final class KvChangeWatch implements StreamObserver<WatchResponse> {
    private final ConsulRequest request;
    private final KeySelector keys;
    private final long index;
    private final CompletableFuture<Long> changed;
    private final boolean sessions;

    private KvChangeWatch(
            ConsulRequest request, KeySelector keys, boolean sessions, long index, CompletableFuture<Long> changed) {
        this.request = request;
        this.keys = keys;
        this.index = index;
        this.changed = changed;
        this.sessions = sessions;
    }

    /** Watches a prefix without the sessions under it, whose changes every poll would otherwise read and drop. */
    static BlockingQueries.Watch ofPrefix(ConsulRequest request, ByteString prefix) {
        return of(request, CompanionKeys.withoutSessions(prefix));
    }

    private static BlockingQueries.Watch of(ConsulRequest request, List<KeySelector> parts) {
        return (index, changed) ->
                parts.forEach(keys -> new KvChangeWatch(request, keys, false, index, changed).watch(index + 1));
    }

    /** Watches one key, whose index may be lower than the revision of its last change. */
    static BlockingQueries.Watch ofKey(ConsulRequest request, ByteString key, List<KeySelector> parts) {
        return (index, changed) -> {
            var unused = request.lockState().seenRevision(request, key, index).whenComplete((seen, failure) -> {
                if (!changed.isDone()) {
                    of(request, parts).start(failure == null ? seen : index, changed);
                }
            });
        };
    }

    public static BlockingQueries.Watch ofSessions(ConsulRequest request, KeySelector keys) {
        return (index, changed) -> new KvChangeWatch(request, keys, true, index, changed).watch(index + 1);
    }

    private void watch(long from) {
        ClientCall<WatchRequest, WatchResponse> call =
                request.store().newCall(WatchGrpc.getWatchMethod(), request.options());
        ClientCalls.asyncBidiStreamingCall(call, this)
                .onNext(WatchRequest.newBuilder()
                        .setCreate(WatchCreate.newBuilder()
                                .setNamespace(request.namespace())
                                .setKeys(keys)
                                .setStartRevision(from))
                        .build());
        var unused = changed.whenComplete((revision, failure) -> call.cancel("the blocking query has finished", null));
    }

    @Override
    public void onNext(WatchResponse response) {
        for (Event event : response.getEventsList()) {
            // A change of a delay key is not visible to clients.
            if (!CompanionKeys.isDelay(event.getEntry().getKey())
                    && sessions == event.getEntry().getKey().startsWith(CompanionKeys.SESSIONS)) {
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

    /**
     * Handles an index that is older than the compaction revision. Later puts show in the mod revisions of the entries.
     * A later deletion can be missed, but only by a client that has not polled for as long as history is retained.
     */
    private void resumeAfterCompaction(long compacted) {
        RangeRequest since = RangeRequest.newBuilder()
                .setNamespace(request.namespace())
                .setRead(ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(compacted))
                .setRange(Range.newBuilder()
                        .setKeys(keys)
                        .setKeysOnly(true)
                        .setMinModRevision(index + 1)
                        .setLimit(1))
                .build();
        var unused = request.call(KVGrpc.getRangeMethod(), since).whenComplete((response, failure) -> {
            if (failure != null) {
                changed.completeExceptionally(failure);
            } else if (response.getResult().getEntriesCount() > 0) {
                changed.complete(response.getResult().getEntries(0).getModRevision());
            } else if (!changed.isDone()) {
                watch(compacted + 1);
            }
        });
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
