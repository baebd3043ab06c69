package dev.store.server.compat.consul;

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
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The watch behind a blocking query on keys or sessions: waits for the first change after an index. */
final class KeyChanges implements StreamObserver<WatchResponse> {
    private final Ask ask;
    private final KeySelector keys;
    private final long index;
    private final CompletableFuture<Long> changed;
    private final boolean sessions;

    private KeyChanges(Ask ask, KeySelector keys, boolean sessions, long index, CompletableFuture<Long> changed) {
        this.ask = ask;
        this.keys = keys;
        this.index = index;
        this.changed = changed;
        this.sessions = sessions;
    }

    static Waits.Watch of(Ask ask, List<KeySelector> parts) {
        return (index, changed) ->
                parts.forEach(keys -> new KeyChanges(ask, keys, false, index, changed).watch(index + 1));
    }

    /** Watches one key, whose index may be lower than the revision of its last change. */
    static Waits.Watch ofKey(Ask ask, ByteString key, List<KeySelector> parts) {
        return (index, changed) -> {
            var unused = ask.member().seenRevision(ask, key, index).whenComplete((seen, failure) -> {
                if (!changed.isDone()) {
                    of(ask, parts).begin(failure == null ? seen : index, changed);
                }
            });
        };
    }

    static Waits.Watch ofSessions(Ask ask, KeySelector keys) {
        return (index, changed) -> new KeyChanges(ask, keys, true, index, changed).watch(index + 1);
    }

    private void watch(long from) {
        ClientCall<WatchRequest, WatchResponse> call = ask.store().newCall(WatchGrpc.getWatchMethod(), ask.options());
        ClientCalls.asyncBidiStreamingCall(call, this)
                .onNext(WatchRequest.newBuilder()
                        .setCreate(WatchCreate.newBuilder()
                                .setNamespace(ask.namespace())
                                .setKeys(keys)
                                .setStartRevision(from))
                        .build());
        var unused = changed.whenComplete((revision, failure) -> call.cancel("the blocking query has finished", null));
    }

    @Override
    public void onNext(WatchResponse response) {
        for (Event event : response.getEventsList()) {
            // A change of a delay key is not visible to clients.
            if (!OwnKeys.isDelay(event.getEntry().getKey())
                    && sessions == event.getEntry().getKey().startsWith(OwnKeys.SESSIONS)) {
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
            goOnAfter(canceled.getCompactRevision());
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
    private void goOnAfter(long compacted) {
        RangeRequest since = RangeRequest.newBuilder()
                .setNamespace(ask.namespace())
                .setRead(ReadOptions.newBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(compacted))
                .setRange(Range.newBuilder()
                        .setKeys(keys)
                        .setKeysOnly(true)
                        .setMinModRevision(index + 1)
                        .setLimit(1))
                .build();
        var unused = ask.call(KVGrpc.getRangeMethod(), since).whenComplete((response, failure) -> {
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
