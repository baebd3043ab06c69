package dev.store.cli.programs;

import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.UnlockRequest;
import dev.store.api.v1.UnlockResponse;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The semaphore that limits how many instances of a fleet restart at the same time. */
record RestartLock(Inputs inputs, String name, int permits) {
    /**
     * Throws if this instance may not take the lock. Unlock needs the same permission as Lock, and changes nothing for an owner
     * that is not in the queue.
     */
    void checkPermission() throws InterruptedException {
        Calls calls = inputs.client().calls();
        UnlockRequest request = UnlockRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setName(name)
                .setOwner("permission-check-" + UUID.randomUUID())
                .setLeaseId(1)
                .build();
        try {
            calls.once(LocksGrpc.getUnlockMethod(), request, UnlockResponse::getHeader)
                    .get();
        } catch (ExecutionException e) {
            StoreException cause = GrpcErrors.fromGrpc(e);
            if (cause.code() == ErrorCode.PERMISSION_DENIED) {
                throw cause;
            }
        }
    }

    /**
     * Waits for this instance's turn. Returns empty if an input has changed meanwhile, because the values may be those of an
     * aborted canary release. Only a denial is a rejection, because it would otherwise stop all updates unnoticed.
     */
    Optional<HeldLock> acquire() throws InterruptedException {
        CompletableFuture<HeldLock> request = inputs.client().locks().lock(LockSpec.permit(name, permits));
        try {
            HeldLock permit = request.get();
            if (!inputs.hasChanged()) {
                return Optional.of(permit);
            }
            permit.close();
            return Optional.empty();
        } catch (ExecutionException e) {
            StoreException cause = GrpcErrors.fromGrpc(e);
            if (cause.code() == ErrorCode.PERMISSION_DENIED) {
                throw new Rejection("cannot take the restart lock " + name, String.valueOf(cause.getMessage()));
            }
            throw cause;
        } finally {
            request.cancel(false);
        }
    }
}
