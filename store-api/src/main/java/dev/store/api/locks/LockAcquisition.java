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
    private final QueueEntryRef place;
    private final AbandonableFuture<HeldLock> asked;
    private final LongPollCall<LockRequest, LockResponse> call;
    private final Consumer<StoreException> onLoss = this::lost;

    private LockAcquisition(
            Calls calls,
            String name,
            QueueEntryRef place,
            AbandonableFuture<HeldLock> asked,
            LongPollCall<LockRequest, LockResponse> call) {
        this.calls = calls;
        this.name = name;
        this.place = place;
        this.asked = asked;
        this.call = call;
    }

    /** Requests a lock, using a reference to the shared lease. */
    static void start(
            QueueEntries places,
            SharedLease shared,
            Lease lease,
            LockRequest request,
            String owner,
            AbandonableFuture<HeldLock> asked) {
        Calls calls = places.calls();
        LockRequest complete = request.toBuilder()
                .setNamespace(calls.namespace())
                .setOwner(owner)
                .setLeaseId(lease.id())
                .build();
        QueueEntryRef place = new QueueEntryRef(
                places, shared, lease, request.getName(), owner, token -> GrantedLock.unlock(calls, complete, token));
        LongPollCall<LockRequest, LockResponse> call =
                new LongPollCall<>(calls, LocksGrpc.getLockMethod(), request.getWaitMs(), waitMs -> complete.toBuilder()
                        .setWaitMs(waitMs)
                        .build());
        new LockAcquisition(calls, request.getName(), place, asked, call).start();
    }

    private void start() {
        asked.whenAbandoned(() -> {
            // Cancel first, so that the member sees the cancellation before the request to leave the queue.
            call.cancel(false);
            var unused = place.leave();
        });
        // The members send nothing while a call waits, so the lease is the first to report a loss.
        place.listen(onLoss);
        var unused = call.whenComplete(this::onResponse);
        var unusedCall = call.startAfter(place.free());
    }

    private void lost(StoreException cause) {
        if (place.gone()) {
            // Failing the call also reports the loss to the caller.
            call.completeExceptionally(SharedLease.lost(name, cause));
        }
    }

    private void onResponse(@Nullable LockResponse response, @Nullable Throwable failure) {
        place.unlisten(onLoss);
        if (response == null) {
            Throwable cause = failure == null ? new IllegalStateException("no response") : GrpcErrors.unwrap(failure);
            place.onResponse(call.attempts(), cause);
            asked.fail(cause);
            return;
        }
        calls.saw(response.getHeader().getRevision());
        place.granted(response.getToken());
        place.onResponse(call.attempts(), null);
        GrantedLock granted = new GrantedLock(calls, place, name);
        if (!asked.settle(granted)) {
            granted.releaseAbandoned();
        }
    }
}
