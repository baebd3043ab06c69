package dev.store.api.locks;

import dev.store.api.client.Calls;
import dev.store.api.client.Lease;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One attempt to acquire a lock, from joining the queue until the grant, a failure or cancellation. */
final class LockAcquisition {
    private final Calls calls;
    private final String name;
    private final QueueEntryRef entry;
    private final AbandonableFuture<HeldLock> result;
    private final LongPollCall<LockRequest, LockResponse> call;
    private final Consumer<StoreException> onLoss = this::lost;

    private LockAcquisition(
            Calls calls,
            String name,
            QueueEntryRef entry,
            AbandonableFuture<HeldLock> result,
            LongPollCall<LockRequest, LockResponse> call) {
        this.calls = calls;
        this.name = name;
        this.entry = entry;
        this.result = result;
        this.call = call;
    }

    /** Requests a lock, using a reference to the shared lease. */
    static void start(
            QueueEntries queueEntries,
            SharedLease shared,
            Lease lease,
            LockRequest request,
            String owner,
            AbandonableFuture<HeldLock> result) {
        Calls calls = queueEntries.calls();
        LockRequest complete = request.toBuilder()
                .setNamespace(calls.namespace())
                .setOwner(owner)
                .setLeaseId(lease.id())
                .build();
        QueueEntryRef entry = new QueueEntryRef(
                queueEntries,
                shared,
                lease,
                request.getName(),
                owner,
                token -> GrantedLock.unlock(calls, complete, token));
        LongPollCall<LockRequest, LockResponse> call = new LongPollCall<>(
                calls,
                LocksGrpc.getLockMethod(),
                request.getWaitMs(),
                waitMs -> complete.toBuilder().setWaitMs(waitMs).build());
        new LockAcquisition(calls, request.getName(), entry, result, call).start();
    }

    private void start() {
        result.whenAbandoned(() -> {
            // Cancel first, so that the member sees the cancellation before the request to leave the queue.
            call.cancel(false);
            var _ = entry.leave();
        });
        // The members send nothing while a call waits, so the lease is the first to report a loss.
        entry.listen(onLoss);
        var _ = call.whenComplete(this::onResponse);
        var _ = call.startAfter(entry.free());
    }

    private void lost(StoreException cause) {
        if (entry.gone()) {
            // Failing the call also reports the loss to the caller.
            call.completeExceptionally(SharedLease.lost(name, cause));
        }
    }

    private void onResponse(@Nullable LockResponse response, @Nullable Throwable failure) {
        entry.unlisten(onLoss);
        if (response == null) {
            Throwable cause = failure == null ? new IllegalStateException("no response") : GrpcErrors.unwrap(failure);
            entry.onResponse(call.attempts(), cause);
            result.fail(cause);
            return;
        }
        calls.saw(response.getHeader().getRevision());
        entry.granted(response.getToken());
        entry.onResponse(call.attempts(), null);
        GrantedLock granted = new GrantedLock(calls, entry, name);
        if (!result.settle(granted)) {
            granted.releaseAbandoned();
        }
    }
}
