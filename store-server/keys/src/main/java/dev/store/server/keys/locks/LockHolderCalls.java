package dev.store.server.keys.locks;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ProclaimRequest;
import dev.store.api.v1.ProclaimResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.RenewLockRequest;
import dev.store.api.v1.RenewLockResponse;
import dev.store.api.v1.TxnResult;
import dev.store.api.v1.UnlockRequest;
import dev.store.api.v1.UnlockResponse;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.request.LockGuards;
import dev.store.raft.keyspace.request.LockGuards.LockEntry;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.v1.LockWaiterRecord;
import dev.store.server.kernel.records.RecordCreator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the requests of a lock holder: unlock, renew and proclaim. */
final class LockHolderCalls {
    private final LockContext context;
    private final LockReads reads;

    LockHolderCalls(LockContext context, LockReads reads) {
        this.context = context;
        this.reads = reads;
    }

    CompletableFuture<UnlockResponse> unlock(Caller caller, UnlockRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        String owner = LockRequests.owner(request.getOwner());
        Requests.leaseId(request.getLeaseId());
        ByteString ownerKey = AcquireRequest.ownerKey(id.name(), request.getLeaseId(), owner);
        if (request.getToken() != 0) {
            return unlock(caller, id, ownerKey, LockRequests.token(request.getToken()));
        }
        return reads.tokenOf(id, ownerKey)
                .thenCompose(token -> unlock(
                        caller,
                        id,
                        ownerKey,
                        token.orElseThrow(() -> LockErrors.notInQueue(id.name(), owner, request.getLeaseId()))));
    }

    private CompletableFuture<UnlockResponse> unlock(Caller caller, LockId id, ByteString ownerKey, long token) {
        return reads.queueOf(id, token, ownerKey)
                // Commit even if there is no such entry, because an earlier attempt of the same operation may have
                // removed it.
                .thenCompose(queue -> context.records()
                        .commit(LockCommands.unlock(caller, id, ownerKey, token, queue.orElse(LockQueue.EXCLUSIVE))))
                .thenApply(result -> {
                    TxnResult txn = result.getTxn();
                    if (!txn.getSucceeded()) {
                        throw QueueHeads.of(txn, 0).notHeld(id.name(), token);
                    }
                    revokeOwnLease(caller, txn);
                    return UnlockResponse.newBuilder()
                            .setHeader(context.headers().at(result.getRevision()))
                            .build();
                });
    }

    private void revokeOwnLease(Caller caller, TxnResult unlocked) {
        for (KeyValue owner : unlocked.getResults(0).getDelete().getPreviousList()) {
            if (LockOps.owner(owner.getValue()).getOwnLease()) {
                // Nothing is attached to the lease any more. If the revocation fails, the lease expires.
                var _ = LockCall.revokeLease(context, caller, owner.getLeaseId());
            }
        }
    }

    CompletableFuture<RenewLockResponse> renew(Caller caller, RenewLockRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        String owner = LockRequests.owner(request.getOwner());
        Requests.leaseId(request.getLeaseId());
        long token = LockRequests.token(request.getToken());
        return holding(id, token).thenCompose(found -> {
            LockEntry entry = found.filter(held -> held.keyRecord().leaseId() == request.getLeaseId()
                            && held.waiter().getOwner().equals(owner))
                    .orElseThrow(() -> LockGuards.notHeld(id.name(), token, found));
            return context.leases()
                    .keepAlive(
                            caller,
                            LocksGrpc.getRenewLockMethod().getFullMethodName(),
                            entry.keyRecord().leaseId())
                    .thenApply(reply -> {
                        long ttlMs = reply.getLeases(0).getTtlMs();
                        if (ttlMs == 0) {
                            throw LockGuards.notHeld(id.name(), token, Optional.empty());
                        }
                        return RenewLockResponse.newBuilder()
                                .setHeader(context.headers().at(reply.getRevision()))
                                .setTtlMs(ttlMs)
                                .build();
                    });
        });
    }

    CompletableFuture<ProclaimResponse> proclaim(Caller caller, ProclaimRequest request) {
        LockId id = LockRequests.id(caller, request.getName());
        long token = LockRequests.token(request.getToken());
        LockRequests.value(request.getValue().size());
        return holding(id, token)
                // Commit even if the entry does not hold the lock, because an earlier attempt of the same operation may
                // have succeeded.
                .thenCompose(
                        found -> context.records().commit(proclaim(caller, id, token, found.orElse(null), request)))
                .thenApply(result -> ProclaimResponse.newBuilder()
                        .setHeader(context.headers().at(result.getRevision()))
                        .build());
    }

    private static dev.store.raft.v1.Command proclaim(
            Caller caller, LockId id, long token, @Nullable LockEntry entry, ProclaimRequest request) {
        LockWaiterRecord.Builder changed = LockWaiterRecord.newBuilder().setValue(request.getValue());
        LockQueue queue = LockQueue.EXCLUSIVE;
        if (entry != null) {
            LockWaiterRecord present = entry.waiter();
            changed.setOwner(present.getOwner())
                    .setFromAddress(present.getFromAddress())
                    .setFromInterface(present.getFromInterface())
                    .setPrincipal(
                            RecordCreator.stored(RecordCreator.of(entry.keyRecord(), present.getPrincipal(), "", "")
                                    .principal()));
            queue = LockQueue.of(RecordKey.parts(entry.key(), 2).get(1));
        }
        return LockCommands.proclaim(caller, id, token, queue, changed.build());
    }

    private CompletableFuture<Optional<LockEntry>> holding(LockId id, long token) {
        return context.records()
                .reads()
                .brief(
                        ReadOptions.getDefaultInstance(),
                        view -> LockGuards.holding(view, id.namespace(), id.name(), token));
    }
}
