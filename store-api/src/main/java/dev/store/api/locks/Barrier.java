package dev.store.api.locks;

import dev.store.api.Limits;
import dev.store.api.client.Calls;
import dev.store.api.client.Lease;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.EnterBarrierRequest;
import dev.store.api.v1.EnterBarrierResponse;
import dev.store.api.v1.LeaveBarrierRequest;
import dev.store.api.v1.LeaveBarrierResponse;
import dev.store.api.v1.LocksGrpc;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One party of a double barrier. No party proceeds until all have entered, and again until all have left. Created by
 * {@link LockClient#barrier}. It can be reused for many rounds.
 */
public final class Barrier {
    private final QueueEntries queueEntries;
    private final Calls calls;
    private final SharedLease shared;
    private final String name;
    private final String owner;
    private final int parties;
    private @Nullable QueueEntryRef inside;

    Barrier(QueueEntries queueEntries, SharedLease shared, String name, String owner, int parties) {
        this.queueEntries = queueEntries;
        this.calls = queueEntries.calls();
        this.shared = shared;
        this.name = name;
        this.owner = owner;
        this.parties = parties;
    }

    /** Enters, and completes when all parties have; waits for one day at most. */
    public CompletableFuture<Void> enter() {
        return enter(Limits.LOCK_WAIT_MAX);
    }

    /**
     * Enters, and completes when all parties have entered. Fails with WAIT_TIMEOUT if they do not enter in time. After
     * a timeout, or if you cancel or complete the future, this party is removed from the barrier.
     */
    public CompletableFuture<Void> enter(Duration atMost) {
        AbandonableFuture<Void> entered = new AbandonableFuture<>();
        var _ = shared.use().whenComplete((lease, failure) -> {
            if (failure != null || entered.isDone()) {
                shared.release();
                entered.fail(failure == null ? new CancellationException() : GrpcErrors.unwrap(failure));
            } else {
                enter(atMost, lease, entered);
            }
        });
        return entered;
    }

    private void enter(Duration atMost, Lease lease, AbandonableFuture<Void> entered) {
        // The client generates unique owners for barriers, so a barrier cannot collide here with a lock of the same
        // name.
        QueueEntryRef entry = new QueueEntryRef(queueEntries, shared, lease, name, owner, token -> goOut(lease));
        LongPollCall<EnterBarrierRequest, EnterBarrierResponse> call = new LongPollCall<>(
                calls,
                LocksGrpc.getEnterBarrierMethod(),
                atMost.toMillis(),
                waitMs -> EnterBarrierRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setName(name)
                        .setOwner(owner)
                        .setLeaseId(lease.id())
                        .setParties(parties)
                        .setWaitMs(waitMs)
                        .build());
        entered.whenAbandoned(() -> {
            call.cancel(false);
            var _ = entry.leave();
        });
        var _ = call.whenComplete((response, failure) -> {
            entry.onResponse(call.attempts(), failure);
            if (failure != null) {
                entered.fail(GrpcErrors.unwrap(failure));
                return;
            }
            inside(entry);
            if (!entered.settle(null)) {
                entry.releaseAbandoned();
            }
        });
        var _ = call.startAfter(entry.free());
    }

    /** Removes this party without waiting for the others. */
    private CompletableFuture<LeaveBarrierResponse> goOut(Lease lease) {
        return calls.repeatable(LocksGrpc.getLeaveBarrierMethod(), leaving(lease, 0), LeaveBarrierResponse::getHeader);
    }

    private LeaveBarrierRequest leaving(Lease lease, long waitMs) {
        return LeaveBarrierRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setName(name)
                .setOwner(owner)
                .setLeaseId(lease.id())
                .setParties(parties)
                .setWaitMs(waitMs)
                .build();
    }

    private synchronized void inside(@Nullable QueueEntryRef entry) {
        inside = entry;
    }

    private synchronized QueueEntryRef inside() {
        QueueEntryRef entry = inside;
        if (entry == null) {
            throw new IllegalStateException("barrier \"" + name + "\": not entered (expected: entered)");
        }
        return entry;
    }

    /**
     * Leaves, and completes when all parties have left or their leases have expired; waits for one day at most. This
     * party has left even if the wait fails.
     */
    public CompletableFuture<Void> leave() {
        QueueEntryRef entry = inside();
        AbandonableFuture<Void> left = new AbandonableFuture<>();
        LongPollCall<LeaveBarrierRequest, LeaveBarrierResponse> call = new LongPollCall<>(
                calls,
                LocksGrpc.getLeaveBarrierMethod(),
                Limits.LOCK_WAIT_MAX.toMillis(),
                waitMs -> leaving(entry.lease(), waitMs));
        left.whenAbandoned(() -> {
            var _ = entry.leave();
            call.cancel(false);
        });
        var _ = call.whenComplete((response, failure) -> {
            if (failure != null) {
                var _ = entry.leave();
                left.fail(GrpcErrors.unwrap(failure));
                return;
            }
            entry.gone();
            inside(null);
            left.settle(null);
        });
        var _ = call.start();
        return left;
    }
}
