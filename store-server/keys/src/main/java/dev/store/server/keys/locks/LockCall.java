package dev.store.server.keys.locks;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.TxnResult;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.LockQueue;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.request.LockGuards;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LockOwnerRecord;
import dev.store.server.kernel.records.RecordCommand;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires a lock.
 *
 * <p>The call waits with an entry in the lock's queue. A client's retry can take over the same entry, so each entry has
 * an owner record, and belongs to the call that last wrote that record. Only that call may be granted the lock, and
 * only that call may withdraw the entry. A call that is canceled on one member therefore never removes a lock that
 * another member has granted to the client's retry.
 */
final class LockCall extends WaitingCall<LockResponse> {
    private static final int ATTACH_TRIES = 8;

    private final AcquireRequest request;
    private final LockContext context;
    private volatile @Nullable QueuePosition place;
    private volatile boolean keepsLease;

    /**
     * The call's position in the queue.
     *
     * @param token the entry's fencing token
     * @param ownerRevision the revision at which this call became the entry's owner
     * @param mayWithdraw whether it is certain that no client has been granted the entry
     */
    private record QueuePosition(long token, long ownerRevision, boolean mayWithdraw) {}

    LockCall(AcquireRequest request, LockContext context, StreamObserver<LockResponse> observer) {
        super(observer, context.waitingCalls(), request.waitMs());
        this.request = request;
        this.context = context;
    }

    @Override
    void begin() {
        if (request.waitMs() == 0 && request.queue().kind() == LockQueue.Kind.SEMAPHORE) {
            then(context.records().fresh(ReadOptions.getDefaultInstance()), revision -> trySemaphore());
        } else {
            enterIfThereIsRoom();
        }
    }

    private void enterIfThereIsRoom() {
        int size = context.queues().read(request.lock(), WaitQueue::size);
        if (size >= dev.store.api.Limits.LOCK_QUEUE) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "lock \"" + request.lock().name() + "\": " + size + " holders and waiters (expected: fewer than "
                            + dev.store.api.Limits.LOCK_QUEUE + ")");
        }
        enter();
    }

    private void trySemaphore() {
        boolean full = context.queues()
                .read(
                        request.lock(),
                        queue -> queue.permits() == request.queue().permits() && queue.holders() >= queue.permits());
        if (full) {
            // The owner may already hold one of the permits.
            then(context.records().reads().brief(ReadOptions.getDefaultInstance(), this::owner), owner -> {
                if (owner == null) {
                    fail(timeoutError());
                } else {
                    enter();
                }
            });
        } else {
            enterIfThereIsRoom();
        }
    }

    private void enter() {
        then(context.records().commit(LockCommands.enter(request)), this::entered);
    }

    private void entered(CommandResult result) {
        TxnResult txn = result.getTxn();
        if (!txn.getSucceeded()) {
            notEntered(txn);
            return;
        }
        KeyValue owner = LockOps.found(txn, 2).orElseThrow();
        if (LockOps.owner(owner.getValue()).getCall() != request.call()) {
            // This is the stored result of an earlier attempt of the same operation, whose call may be about to
            // withdraw.
            attach(owner, 1, () -> fail(lost("it was removed from the queue")));
            return;
        }
        setPosition(new QueuePosition(LockCommands.token(txn), result.getRevision(), true));
        if (LockCommands.isGranted(request, txn)) {
            grant(result.getRevision());
        } else if (LockCommands.mayBeGranted(request)) {
            // The timeout starts only if the entry has to wait. Otherwise a short one would expire with permits free.
            check();
        } else {
            await();
        }
    }

    private void notEntered(TxnResult txn) {
        KeyValue owner = LockOps.found(txn, 0).orElse(null);
        QueueHeads heads = QueueHeads.of(txn, 1);
        if (owner != null) {
            // If the other call withdraws before this one owns the entry, this call joins the queue itself.
            attach(owner, 1, this::enter);
        } else if (heads.conflict(request.queue()).isPresent()) {
            fail(mismatch(heads.conflict(request.queue()).get()));
        } else {
            fail(heads.timeout(request.lock().name(), request.waitMs()));
        }
    }

    /**
     * Takes ownership of the entry that an earlier call of this owner created.
     *
     * @param gone runs if the entry is removed in the meantime
     */
    private void attach(KeyValue owner, int attempt, Runnable gone) {
        LockOwnerRecord found = LockOps.owner(owner.getValue());
        if (!found.getQueue().equals(request.queue().part())) {
            fail(LockErrors.queuedInOtherMode(request, LockQueue.of(found.getQueue())));
            return;
        }
        if (request.waitMs() > 0) {
            takeOwnership(owner, attempt, gone);
            return;
        }
        // A try-lock must not displace a waiting call.
        then(
                context.records()
                        .reads()
                        .brief(ReadOptions.getDefaultInstance(), view -> holds(view, owner.getCreateRevision())),
                holds -> {
                    if (holds) {
                        takeOwnership(owner, attempt, gone);
                    } else {
                        fail(timeoutError());
                    }
                });
    }

    private void takeOwnership(KeyValue owner, int attempt, Runnable gone) {
        then(context.records().commit(LockCommands.attach(request, owner)), result -> {
            if (result.getTxn().getSucceeded()) {
                setPosition(new QueuePosition(owner.getCreateRevision(), result.getRevision(), false));
                check();
                return;
            }
            KeyValue changed = LockOps.found(result.getTxn(), 0).orElse(null);
            if (changed == null) {
                gone.run();
            } else if (attempt == ATTACH_TRIES) {
                fail(lost("other calls by the same owner are competing for it"));
            } else {
                attach(changed, attempt + 1, gone);
            }
        });
    }

    private void setPosition(QueuePosition found) {
        place = found;
        if (isCompleted()) {
            var _ = withdraw();
        }
    }

    private void await() {
        QueuePosition position = position();
        startTimeout();
        keepOwnLease();
        CompletableFuture<QueueView.WaitOutcome> turn = context.queues().await(request.lock(), position.token);
        onCompletion(() -> turn.cancel(false));
        then(turn, outcome -> {
            switch (outcome) {
                case HOLDS -> check();
                case GONE -> fail(lost("its lease expired or was revoked, or it was removed from the queue"));
            }
        });
    }

    /** The client learns the lease id only from the response, so this member renews the lease while the call waits. */
    private void keepOwnLease() {
        if (request.ownLease() && !keepsLease) {
            keepsLease = true;
            later(request.ttlMs() * 1_000_000L / 3, this::renewOwnLease);
        }
    }

    private void renewOwnLease() {
        // A failure is noticed when the lease expires and the entry disappears.
        var _ = context.replica()
                .keepAlive(request.lock().namespace(), java.util.List.of(request.leaseId()))
                .whenComplete((reply, failure) -> later(request.ttlMs() * 1_000_000L / 3, this::renewOwnLease));
    }

    /** The current state of the entry in the keyspace. */
    private record EntryStatus(@Nullable KeyRecord owner, boolean holds, long revision) {
        /** Whether a try-lock of the same owner found the lock held before this call was notified. */
        boolean isSharedByOwner() {
            return holds && owner != null && LockOps.owner(owner.value()).getFoundHolding();
        }
    }

    /** Grants the lock only after a linearizable read has confirmed that the entry still exists. */
    private void check() {
        QueuePosition position = position();
        then(
                context.records()
                        .reads()
                        .brief(
                                ReadOptions.getDefaultInstance(),
                                view -> new EntryStatus(owner(view), holds(view, position.token), view.revision())),
                now -> {
                    if (now.owner == null || now.owner.createRevision() != position.token) {
                        fail(lost("its lease expired or was revoked, or it was removed from the queue"));
                    } else if (now.owner.modRevision() != position.ownerRevision && !now.isSharedByOwner()) {
                        fail(lost("a newer call by the same owner has replaced this one"));
                    } else if (now.holds) {
                        grant(now.revision);
                    } else {
                        // No client has been granted an entry that is still waiting.
                        setPosition(new QueuePosition(position.token, position.ownerRevision, true));
                        await();
                    }
                });
    }

    private @Nullable KeyRecord owner(KeyspaceView view) {
        return view.get(Scope.records(request.lock().namespace()).key(request.ownerKey()), 0)
                .orElse(null);
    }

    private boolean holds(KeyspaceView view, long token) {
        return LockGuards.holding(
                        view, request.lock().namespace(), request.lock().name(), token)
                .isPresent();
    }

    private void grant(long revision) {
        respond(LockResponse.newBuilder()
                .setHeader(context.headers().at(revision))
                .setToken(position().token)
                .setLeaseId(request.leaseId())
                .build());
    }

    private QueuePosition position() {
        return java.util.Objects.requireNonNull(place, "the call has no queue position");
    }

    @Override
    CompletableFuture<Optional<LockResponse>> withdraw() {
        QueuePosition position = place;
        if (position == null || !position.mayWithdraw) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return context.records()
                .commit(LockCommands.withdraw(request, position.token, position.ownerRevision))
                .thenCompose(result -> result.getTxn().getSucceeded() && request.ownLease()
                        ? revokeLease(context, request.caller(), request.leaseId())
                        : CompletableFuture.completedFuture(null))
                .thenApply(done -> Optional.empty());
    }

    /** Revokes a lease that was granted together with an entry. It may have expired already. */
    static CompletableFuture<?> revokeLease(LockContext context, Caller caller, long leaseId) {
        return context.records()
                .commit(RecordCommand.by(caller.with(null)).revoke(leaseId).build())
                .handle((done, failure) -> null);
    }

    @Override
    StoreException timeoutError() {
        QueueEntry holder = context.queues().read(request.lock(), WaitQueue::first);
        return LockErrors.timeout(request, holder);
    }

    private StoreException lost(String why) {
        return LockErrors.lost(request, why);
    }

    private StoreException mismatch(LockQueue present) {
        return LockErrors.mismatch(request, present);
    }
}
