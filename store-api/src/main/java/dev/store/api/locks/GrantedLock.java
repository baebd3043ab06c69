package dev.store.api.locks;

import dev.store.api.client.Bytes;
import dev.store.api.client.Calls;
import dev.store.api.client.Lease;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ProclaimRequest;
import dev.store.api.v1.ProclaimResponse;
import dev.store.api.v1.UnlockRequest;
import dev.store.api.v1.UnlockResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A held lock that is attached to a shared lease. */
final class GrantedLock implements HeldLock {
    private final Calls calls;
    private final QueueEntryRef entry;
    private final String name;
    private final CompletableFuture<StoreException> lost = new CompletableFuture<>();
    private final Consumer<StoreException> onLoss;
    private @Nullable CompletableFuture<Void> unlocked;

    GrantedLock(Calls calls, QueueEntryRef entry, String name) {
        this.calls = calls;
        this.entry = entry;
        this.name = name;
        this.onLoss = cause -> {
            if (entry.gone()) {
                lost.complete(SharedLease.lost(name, cause));
            }
        };
        entry.listen(onLoss);
    }

    /**
     * Releases a lock.
     *
     * @param lockRequest the original lock request
     * @param token fencing token of the grant; 0 for the owner's entry, whether it holds the lock or waits
     */
    static CompletableFuture<UnlockResponse> unlock(Calls calls, LockRequest lockRequest, long token) {
        return calls.mutation(
                LocksGrpc.getUnlockMethod(),
                operation -> {
                    UnlockRequest.Builder request = UnlockRequest.newBuilder()
                            .setNamespace(lockRequest.getNamespace())
                            .setName(lockRequest.getName())
                            .setOwner(lockRequest.getOwner())
                            .setLeaseId(lockRequest.getLeaseId())
                            .setToken(token);
                    return operation == null
                            ? request.build()
                            : request.setOperation(operation).build();
                },
                UnlockResponse::getHeader);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String owner() {
        return entry.owner();
    }

    @Override
    public long token() {
        return entry.token();
    }

    @Override
    public long leaseId() {
        return entry.lease().id();
    }

    @Override
    public CompletableFuture<StoreException> lost() {
        return lost.copy();
    }

    @Override
    public CompletableFuture<Void> proclaim(Bytes value) {
        return calls.mutation(
                        LocksGrpc.getProclaimMethod(),
                        operation -> {
                            ProclaimRequest.Builder request = ProclaimRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .setName(name)
                                    .setToken(token())
                                    .setValue(value.toByteString());
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        ProclaimResponse::getHeader)
                .thenApply(done -> null);
    }

    @Override
    public CompletableFuture<Void> unlock() {
        entry.unlisten(onLoss);
        synchronized (this) {
            if (!entry.isLeft()) {
                unlocked = entry.leave();
                return unlocked.copy();
            }
        }
        return entry.leaveAgain().handle((done, failure) -> {
            // An earlier unlock attempt may have taken effect in the meantime.
            if (failure != null && !(isNotHeld(failure) && mayBeUnlocked())) {
                throw new CompletionException(GrpcErrors.unwrap(failure));
            }
            return null;
        });
    }

    Lease lease() {
        return entry.lease();
    }

    /** Releases a lock whose grant the caller never received. */
    void releaseAbandoned() {
        entry.unlisten(onLoss);
        entry.releaseAbandoned();
    }

    private synchronized boolean mayBeUnlocked() {
        CompletableFuture<Void> before = unlocked;
        return before != null
                && before.handle((done, failure) -> failure != null && !isNotHeld(failure))
                        .getNow(false);
    }

    private static boolean isNotHeld(Throwable failure) {
        return GrpcErrors.fromGrpc(failure).code() == ErrorCode.LOCK_NOT_HELD;
    }

    @Override
    public void close() {
        if (entry.isLeft()) {
            return;
        }
        try {
            unlock().join();
        } catch (CompletionException e) {
            // LOCK_NOT_HELD means that the lock was lost. Otherwise it is released once the cluster is reachable.
        }
    }
}
