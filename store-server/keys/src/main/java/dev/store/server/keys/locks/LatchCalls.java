package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.CountDownRequest;
import dev.store.api.v1.CountDownResponse;
import dev.store.api.v1.CreateLatchRequest;
import dev.store.api.v1.CreateLatchResponse;
import dev.store.api.v1.DeleteLatchRequest;
import dev.store.api.v1.DeleteLatchResponse;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.BarrierRecord;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.Latch;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Creates, counts down and deletes latches. */
final class LatchCalls {
    private static final int TRIES = 100;
    /** A revision that no record has, for a condition that always fails. */
    private static final long NEVER = -1;

    private final LockContext context;

    LatchCalls(LockContext context) {
        this.context = context;
    }

    CompletableFuture<CreateLatchResponse> create(Caller caller, CreateLatchRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        LockRequests.between("count", request.getCount(), 1, Limits.LATCH_COUNT);
        LockRequests.between("lease_id", request.getLeaseId(), 0, Long.MAX_VALUE);
        ByteString key = BarrierCommands.latchKey(id.name());
        RecordCommand txn = RecordCommand.by(caller)
                .whenMissing(LockOps.key(key))
                .then(LockOps.put(key, latch(request.getCount(), request.getCount()), request.getLeaseId()));
        return context.records().commit(txn.build()).thenApply(result -> {
            if (!result.getTxn().getSucceeded()) {
                throw new StoreException(
                        ErrorCode.LATCH_EXISTS, "latch \"" + id.name() + "\" already exists (expected: a new name)");
            }
            return CreateLatchResponse.newBuilder()
                    .setHeader(context.headers().at(result.getRevision()))
                    .build();
        });
    }

    private static BarrierRecord latch(int remaining, int count) {
        return BarrierRecord.newBuilder()
                .setLatch(Latch.newBuilder().setRemaining(remaining).setCount(count))
                .build();
    }

    /** The state of a latch that a countdown has read. */
    private record LatchState(long modRevision, Latch latch) {
        static LatchState of(KeyRecord found) {
            return new LatchState(
                    found.modRevision(), BarrierView.parse(found.value()).getLatch());
        }

        static LatchState of(KeyValue found) {
            return new LatchState(
                    found.getModRevision(), BarrierView.parse(found.getValue()).getLatch());
        }
    }

    CompletableFuture<CountDownResponse> countDown(Caller caller, CountDownRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        int by = (int) LockRequests.between("by", request.getBy(), 0, Limits.LATCH_COUNT);
        ByteString key = Scope.records(id.namespace()).key(BarrierCommands.latchKey(id.name()));
        return context.records()
                .reads()
                .brief(
                        ReadOptions.getDefaultInstance(),
                        view -> view.get(key, 0).map(LatchState::of))
                .thenCompose(seen -> countDown(caller, id, Math.max(1, by), seen.orElse(null), 1));
    }

    private CompletableFuture<CountDownResponse> countDown(
            Caller caller, LockId id, int by, @Nullable LatchState seen, int attempt) {
        ByteString key = BarrierCommands.latchKey(id.name());
        // Commit even if the count is zero, because an earlier attempt of the same operation may have counted down.
        RecordCommand txn = RecordCommand.by(caller);
        if (seen == null || seen.latch.getRemaining() == 0) {
            txn.whenModifiedAt(key, NEVER);
        } else {
            int remaining = Math.max(0, seen.latch.getRemaining() - by);
            txn.whenModifiedAt(key, seen.modRevision)
                    .then(LockOps.change(key, latch(remaining, seen.latch.getCount())))
                    .then(LockOps.read(key));
        }
        return context.records()
                .commit(txn.otherwise(LockOps.read(key)).build())
                .thenCompose(result -> {
                    if (result.getTxn().getSucceeded()) {
                        return counted(result, LockOps.found(result.getTxn(), 1));
                    }
                    Optional<KeyValue> present = LockOps.found(result.getTxn(), 0);
                    if (present.isEmpty()) {
                        throw notFound(id);
                    }
                    LatchState now = LatchState.of(present.get());
                    if (now.latch.getRemaining() == 0) {
                        return counted(result, present);
                    }
                    if (attempt == TRIES) {
                        throw new StoreException(
                                ErrorCode.OVERLOADED,
                                "latch \"" + id.name() + "\": conflicted with concurrent writes " + TRIES
                                        + " times (expected: less contention; try again)");
                    }
                    return countDown(caller, id, by, now, attempt + 1);
                });
    }

    private CompletableFuture<CountDownResponse> counted(CommandResult result, Optional<KeyValue> present) {
        int remaining = present.map(
                        found -> BarrierView.parse(found.getValue()).getLatch().getRemaining())
                .orElse(0);
        return CompletableFuture.completedFuture(CountDownResponse.newBuilder()
                .setHeader(context.headers().at(result.getRevision()))
                .setRemaining(remaining)
                .build());
    }

    CompletableFuture<DeleteLatchResponse> delete(Caller caller, DeleteLatchRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        RecordCommand txn = RecordCommand.by(caller).then(LockOps.delete(BarrierCommands.latchKey(id.name())));
        return context.records().commit(txn.build()).thenApply(result -> {
            if (result.getTxn().getResults(0).getDelete().getDeleted() == 0) {
                throw notFound(id);
            }
            return DeleteLatchResponse.newBuilder()
                    .setHeader(context.headers().at(result.getRevision()))
                    .build();
        });
    }

    static StoreException notFound(LockId id) {
        return new StoreException(
                ErrorCode.LATCH_NOT_FOUND,
                "latch \"" + id.name() + "\" not found (expected: an existing latch in namespace " + id.namespace()
                        + ")");
    }
}
