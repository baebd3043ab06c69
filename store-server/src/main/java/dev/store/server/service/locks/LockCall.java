package dev.store.server.service.locks;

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
import dev.store.server.core.records.RecordCommand;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires a lock.
 *
 * <p>A queue entry belongs to the call that last wrote its owner record. Only that call may be granted the lock, and
 * only that call may withdraw the entry. A call that is canceled on one member therefore never removes a lock that
 * another member has granted to the client's retry.
 */
final class LockCall extends WaitingCall<LockResponse> {
    private static final int ATTACH_TRIES = 8;

    private final LockAsk ask;
    private final LockParts parts;
    private volatile @Nullable Place place;
    private volatile boolean keepsLease;

    /**
     * The call's position in the queue.
     *
     * @param token the entry's fencing token
     * @param ownerRevision the revision at which this call became the entry's owner
     * @param mayWithdraw whether it is certain that no client has been granted the entry
     */
    private record Place(long token, long ownerRevision, boolean mayWithdraw) {}

    LockCall(LockAsk ask, LockParts parts, StreamObserver<LockResponse> observer) {
        super(observer, parts.waits(), ask.waitMs());
        this.ask = ask;
        this.parts = parts;
    }

    @Override
    void begin() {
        if (ask.waitMs() == 0 && ask.queue().kind() == LockQueue.Kind.SEMAPHORE) {
            then(parts.records().fresh(ReadOptions.getDefaultInstance()), revision -> trySemaphore());
        } else {
            enterIfThereIsRoom();
        }
    }

    private void enterIfThereIsRoom() {
        int size = parts.queues().read(ask.lock(), Queue::size);
        if (size >= dev.store.api.Limits.LOCK_QUEUE) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "lock \"" + ask.lock().name() + "\": " + size + " holders and waiters (expected: fewer than "
                            + dev.store.api.Limits.LOCK_QUEUE + ")");
        }
        enter();
    }

    private void trySemaphore() {
        boolean full = parts.queues()
                .read(
                        ask.lock(),
                        queue -> queue.permits() == ask.queue().permits() && queue.holders() >= queue.permits());
        if (full) {
            // The owner may already hold one of the permits.
            then(parts.records().reads().brief(ReadOptions.getDefaultInstance(), this::owner), owner -> {
                if (owner == null) {
                    fail(tooLate());
                } else {
                    enter();
                }
            });
        } else {
            enterIfThereIsRoom();
        }
    }

    private void enter() {
        then(parts.records().commit(LockCommands.enter(ask)), this::entered);
    }

    private void entered(CommandResult result) {
        TxnResult txn = result.getTxn();
        if (!txn.getSucceeded()) {
            notEntered(txn);
            return;
        }
        KeyValue owner = LockOps.found(txn, 2).orElseThrow();
        if (LockOps.owner(owner.getValue()).getCall() != ask.call()) {
            // This is the stored result of an earlier attempt of the same operation, whose call may be about to
            // withdraw.
            attach(owner, 1, () -> fail(lost("it was removed from the queue")));
            return;
        }
        stand(new Place(LockCommands.token(txn), result.getRevision(), true));
        if (LockCommands.served(ask, txn)) {
            grant(result.getRevision());
        } else if (LockCommands.mayBeServed(ask)) {
            // The timeout starts only if the entry has to wait. Otherwise a short one would expire with permits free.
            check();
        } else {
            await();
        }
    }

    private void notEntered(TxnResult txn) {
        KeyValue owner = LockOps.found(txn, 0).orElse(null);
        Heads heads = Heads.of(txn, 1);
        if (owner != null) {
            // If the other call withdraws before this one owns the entry, this call joins the queue itself.
            attach(owner, 1, this::enter);
        } else if (heads.conflict(ask.queue()).isPresent()) {
            fail(mismatch(heads.conflict(ask.queue()).get()));
        } else {
            fail(heads.notInTime(ask.lock().name(), ask.waitMs()));
        }
    }

    /**
     * Takes ownership of the entry that an earlier call of this owner created.
     *
     * @param gone runs if the entry is removed in the meantime
     */
    private void attach(KeyValue owner, int attempt, Runnable gone) {
        LockOwnerRecord found = LockOps.owner(owner.getValue());
        if (!found.getQueue().equals(ask.queue().part())) {
            fail(LockErrors.otherPlace(ask, LockQueue.of(found.getQueue())));
            return;
        }
        if (ask.waitMs() > 0) {
            speakFor(owner, attempt, gone);
            return;
        }
        // A try-lock must not displace a waiting call.
        then(
                parts.records()
                        .reads()
                        .brief(ReadOptions.getDefaultInstance(), view -> holds(view, owner.getCreateRevision())),
                holds -> {
                    if (holds) {
                        speakFor(owner, attempt, gone);
                    } else {
                        fail(tooLate());
                    }
                });
    }

    private void speakFor(KeyValue owner, int attempt, Runnable gone) {
        then(parts.records().commit(LockCommands.attach(ask, owner)), result -> {
            if (result.getTxn().getSucceeded()) {
                stand(new Place(owner.getCreateRevision(), result.getRevision(), false));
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

    private void stand(Place found) {
        place = found;
        if (hasEnded()) {
            var unused = withdraw();
        }
    }

    private void await() {
        Place standing = standing();
        limitTime();
        keepOwnLease();
        CompletableFuture<QueueView.Turn> turn = parts.queues().await(ask.lock(), standing.token);
        onEnd(() -> turn.cancel(false));
        then(turn, outcome -> {
            switch (outcome) {
                case HOLDS -> check();
                case GONE -> fail(lost("its lease expired or was revoked, or it was removed from the queue"));
            }
        });
    }

    /** The client learns the lease id only from the response, so this member renews the lease while the call waits. */
    private void keepOwnLease() {
        if (ask.ownLease() && !keepsLease) {
            keepsLease = true;
            later(ask.ttlMs() * 1_000_000L / 3, this::renewOwnLease);
        }
    }

    private void renewOwnLease() {
        // A failure is noticed when the lease expires and the entry disappears.
        var unused = parts.replica()
                .keepAlive(ask.lock().namespace(), java.util.List.of(ask.leaseId()))
                .whenComplete((reply, failure) -> later(ask.ttlMs() * 1_000_000L / 3, this::renewOwnLease));
    }

    /** The current state of the entry in the keyspace. */
    private record Standing(@Nullable KeyRecord owner, boolean holds, long revision) {
        /** Whether a try-lock of the same owner found the lock held before this call was notified. */
        boolean isSharedByOwner() {
            return holds && owner != null && LockOps.owner(owner.value()).getFoundHolding();
        }
    }

    /** Grants the lock only after a linearizable read has confirmed that the entry still exists. */
    private void check() {
        Place standing = standing();
        then(
                parts.records()
                        .reads()
                        .brief(
                                ReadOptions.getDefaultInstance(),
                                view -> new Standing(owner(view), holds(view, standing.token), view.revision())),
                now -> {
                    if (now.owner == null || now.owner.createRevision() != standing.token) {
                        fail(lost("its lease expired or was revoked, or it was removed from the queue"));
                    } else if (now.owner.modRevision() != standing.ownerRevision && !now.isSharedByOwner()) {
                        fail(lost("a newer call by the same owner has replaced this one"));
                    } else if (now.holds) {
                        grant(now.revision);
                    } else {
                        // No client has been granted an entry that is still waiting.
                        stand(new Place(standing.token, standing.ownerRevision, true));
                        await();
                    }
                });
    }

    private @Nullable KeyRecord owner(KeyspaceView view) {
        return view.get(Scope.records(ask.lock().namespace()).key(ask.ownerKey()), 0)
                .orElse(null);
    }

    private boolean holds(KeyspaceView view, long token) {
        return LockGuards.holding(view, ask.lock().namespace(), ask.lock().name(), token)
                .isPresent();
    }

    private void grant(long revision) {
        answer(LockResponse.newBuilder()
                .setHeader(parts.headers().at(revision))
                .setToken(standing().token)
                .setLeaseId(ask.leaseId())
                .build());
    }

    private Place standing() {
        return java.util.Objects.requireNonNull(place, "the call has no queue position");
    }

    @Override
    CompletableFuture<Optional<LockResponse>> withdraw() {
        Place standing = place;
        if (standing == null || !standing.mayWithdraw) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return parts.records()
                .commit(LockCommands.withdraw(ask, standing.token, standing.ownerRevision))
                .thenCompose(result -> result.getTxn().getSucceeded() && ask.ownLease()
                        ? endLease(parts, ask.caller(), ask.leaseId())
                        : CompletableFuture.completedFuture(null))
                .thenApply(done -> Optional.empty());
    }

    /** Revokes a lease that was granted together with an entry. It may have expired already. */
    static CompletableFuture<?> endLease(LockParts parts, Caller caller, long leaseId) {
        return parts.records()
                .commit(RecordCommand.by(caller.with(null)).revoke(leaseId).build())
                .handle((done, failure) -> null);
    }

    @Override
    StoreException tooLate() {
        Entry holder = parts.queues().read(ask.lock(), Queue::first);
        return LockErrors.notInTime(ask, holder);
    }

    private StoreException lost(String why) {
        return LockErrors.lost(ask, why);
    }

    private StoreException mismatch(LockQueue present) {
        return LockErrors.mismatch(ask, present);
    }
}
