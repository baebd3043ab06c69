package dev.store.cli.programs;

import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The semaphore that limits how many instances of a fleet restart at the same time. */
record RestartLock(Inputs inputs, String name, int permits) {
    /**
     * Waits for this instance's turn. Returns empty if an input has changed meanwhile, because the values may be those of an
     * aborted canary release. An error is no rejection, because it says nothing about the values.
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
            throw GrpcErrors.fromGrpc(e);
        } finally {
            request.cancel(false);
        }
    }
}
