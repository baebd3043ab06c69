package dev.store.server.keys.locks;

import dev.store.api.v1.AccessKind;
import dev.store.api.v1.DescribeLockRequest;
import dev.store.api.v1.DescribeLockResponse;
import dev.store.api.v1.ListLocksRequest;
import dev.store.api.v1.ListLocksResponse;
import dev.store.api.v1.LockSummary;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.VerifyLockRequest;
import dev.store.api.v1.VerifyLockResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.request.LockGuards;
import dev.store.server.kernel.auth.Authorizer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves the read-only lock requests: verify, describe and list. */
final class LockReads {
    private final LockContext context;
    private final Authorizer authorizer;

    LockReads(LockContext context, Authorizer authorizer) {
        this.authorizer = authorizer;
        this.context = context;
    }

    CompletableFuture<VerifyLockResponse> verify(Caller caller, VerifyLockRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        long token = LockRequests.token(request.getToken());
        return context.records().reads().brief(ReadOptions.getDefaultInstance(), view -> {
            Optional<LockGuards.LockEntry> entry = LockGuards.holding(view, id.namespace(), id.name(), token);
            VerifyLockResponse.Builder response = VerifyLockResponse.newBuilder()
                    .setHeader(context.headers().at(view.revision()))
                    .setHeld(entry.isPresent());
            entry.or(() -> LockGuards.firstHolder(view, id.namespace(), id.name()))
                    .ifPresent(found -> response.setHolder(
                            QueueEntry.of(found.key(), found.keyRecord()).holder()));
            return response.build();
        });
    }

    CompletableFuture<DescribeLockResponse> describe(Caller caller, DescribeLockRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        int limit = LockRequests.limit(request.getLimit());
        return context.records()
                .fresh(request.getRead())
                .thenApply(revision -> context.queues().read(id, queue -> {
                    DescribeLockResponse.Builder response = DescribeLockResponse.newBuilder()
                            .setHeader(context.headers().at(revision))
                            .setHolderCount(queue.holders())
                            .setWaiterCount(queue.size() - queue.holders())
                            .setPermits(queue.permits());
                    queue.holders(limit).forEach(entry -> response.addHolders(entry.holder()));
                    queue.waiters(limit).forEach(entry -> response.addWaiters(entry.waiter()));
                    return response.build();
                }));
    }

    CompletableFuture<ListLocksResponse> list(Caller caller, ListLocksRequest request) {
        if (!request.getPrefix().isEmpty()) {
            LockGuards.lockName("prefix", request.getPrefix());
        }
        if (!request.getAfter().isEmpty()) {
            LockGuards.lockName("after", request.getAfter());
        }
        int limit = LockRequests.limit(request.getLimit());
        return context.records().fresh(request.getRead()).thenApply(revision -> {
            PermissionSet permissions = authorizer.permissions(caller);
            List<LockSummary> found = context.queues()
                    .list(
                            new LockId(caller.namespace(), request.getAfter()),
                            request.getPrefix(),
                            name -> !request.getReadableOnly()
                                    || permissions.allows(RequiredPermission.read(
                                            AccessKind.ACCESS_KIND_LOCKS, caller.namespace(), NameRange.of(name))),
                            limit + 1,
                            LockReads::summary);
            return ListLocksResponse.newBuilder()
                    .setHeader(context.headers().at(revision))
                    .addAllLocks(found.subList(0, Math.min(limit, found.size())))
                    .setMore(found.size() > limit)
                    .build();
        });
    }

    private static LockSummary summary(LockId id, WaitQueue queue) {
        LockSummary.Builder summary = LockSummary.newBuilder()
                .setName(id.name())
                .setHolderCount(queue.holders())
                .setWaiterCount(queue.size() - queue.holders())
                .setPermits(queue.permits());
        QueueEntry first = queue.first();
        return first == null
                ? summary.build()
                : summary.setHolder(first.holder()).build();
    }

    /** The token of an owner's entry, whether it holds or waits. */
    CompletableFuture<Optional<Long>> tokenOf(LockId id, com.google.protobuf.ByteString ownerKey) {
        return context.records()
                .reads()
                .brief(
                        ReadOptions.getDefaultInstance(),
                        view -> view.get(
                                        dev.store.raft.keyspace.Scope.records(id.namespace())
                                                .key(ownerKey),
                                        0)
                                .map(KeyRecord::createRevision));
    }

    /** Finds the queue of an entry in the view, or else in the keyspace. */
    CompletableFuture<Optional<LockQueue>> queueOf(LockId id, long token, com.google.protobuf.ByteString ownerKey) {
        QueueEntry known = context.queues().read(id, queue -> queue.get(token));
        if (known != null) {
            return CompletableFuture.completedFuture(Optional.of(known.queue()));
        }
        return context.records()
                .reads()
                .brief(
                        ReadOptions.getDefaultInstance(),
                        view -> view.get(
                                        dev.store.raft.keyspace.Scope.records(id.namespace())
                                                .key(ownerKey),
                                        0)
                                .map(found -> LockQueue.of(
                                        LockOps.owner(found.value()).getQueue())));
    }
}
