package dev.store.api.locks;

import dev.store.api.client.Lease;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One reference to an entry in a lock queue or barrier, and to its shared lease. It belongs first to the pending
 * request and then to the granted lock. Its user must always call {@link #leave}, which is idempotent.
 */
final class QueueEntryRef {
    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    private final QueueEntries queueEntries;
    private final QueueEntries.Id id;
    private final SharedLease shared;
    private final Lease lease;
    private final LongFunction<CompletableFuture<?>> request;
    private final CompletableFuture<Void> free;
    private final AtomicBoolean left = new AtomicBoolean();
    private volatile long token;
    /** Whether the outcome of every attempt is known, so that none can still create the entry. */
    private volatile boolean settled;

    /**
     * Takes ownership of a reference to the lease.
     *
     * @param request sends one request to remove the entry, given its fencing token, or 0 if that is unknown
     */
    QueueEntryRef(
            QueueEntries queueEntries,
            SharedLease shared,
            Lease lease,
            String queue,
            String owner,
            LongFunction<CompletableFuture<?>> request) {
        this.queueEntries = queueEntries;
        this.id = new QueueEntries.Id(queue, owner, lease.id());
        this.shared = shared;
        this.lease = lease;
        this.request = request;
        this.free = queueEntries.join(id);
    }

    Lease lease() {
        return lease;
    }

    String owner() {
        return id.owner();
    }

    /** Completes when the entry may be requested. */
    CompletableFuture<Void> free() {
        return free;
    }

    void granted(long as) {
        token = as;
    }

    long token() {
        return token;
    }

    void listen(Consumer<StoreException> onLoss) {
        shared.listen(lease, onLoss);
    }

    void unlisten(Consumer<StoreException> onLoss) {
        shared.unlisten(lease, onLoss);
    }

    /**
     * Drops this reference to an entry that no longer exists, or that expires with its lease. Returns false if already
     * dropped.
     */
    boolean gone() {
        if (!left.compareAndSet(false, true)) {
            return false;
        }
        queueEntries.dropReference(id);
        shared.release();
        scheduleRemoveAgain();
        return true;
    }

    /**
     * Records the result of the request, and drops this reference if the request failed.
     *
     * @param attempts the number of attempts. The result covers only the last one; an earlier one may have created the
     *     entry.
     */
    void onResponse(int attempts, @Nullable Throwable failure) {
        settled = attempts == 1 && (failure == null || provesNoEntry(failure));
        if (failure != null) {
            if (settled) {
                gone();
            } else {
                var _ = leave();
            }
        }
    }

    /** UNAUTHENTICATED is no proof: a member cannot withdraw the entry of a request whose token has expired while it waited. */
    private static boolean provesNoEntry(Throwable failure) {
        return switch (GrpcErrors.fromGrpc(failure).code()) {
            case WAIT_TIMEOUT, LEASE_NOT_FOUND, INVALID_ARGUMENT, LOCK_MISMATCH, PERMISSION_DENIED -> true;
            default -> false;
        };
    }

    /**
     * Drops this reference, and removes the entry if this client has no other reference to it.
     *
     * @return the result of the first removal attempt; retries follow if it fails
     */
    CompletableFuture<Void> leave() {
        if (!left.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> response = queueEntries.leave(id, removal(token));
        shared.release();
        scheduleRemoveAgain();
        return response;
    }

    /**
     * Releases a grant that arrived after the caller abandoned the request. An earlier {@link #leave} is not enough,
     * because the member may have handled that removal before the entry was created.
     */
    void releaseAbandoned() {
        var _ = leave();
        queueEntries.clear(id, removal(token));
    }

    /** Removes the entry again later, because a member that crashed may have forwarded the request that creates it. */
    private void scheduleRemoveAgain() {
        if (!settled) {
            removeAgainAfter(Duration.ZERO);
        }
    }

    /** An entry that a paused member creates late would block the queue for as long as the shared lease lives. */
    private void removeAgainAfter(Duration age) {
        Duration delay = Collections.max(List.of(queueEntries.settled(), age.dividedBy(4)));
        var _ = queueEntries.calls().after(delay, () -> removeAgain(age.plus(delay)));
    }

    boolean isLeft() {
        return left.get();
    }

    /**
     * Sends another removal for an entry that was left. Fails with LOCK_NOT_HELD if it is gone or another request uses
     * it.
     */
    CompletableFuture<?> leaveAgain() {
        return queueEntries.isFree(id)
                ? request.apply(token)
                : CompletableFuture.failedFuture(new StoreException(
                        ErrorCode.LOCK_NOT_HELD, id.queue() + ": already released by this owner (expected: held)"));
    }

    private QueueEntryRemoval removal(long as) {
        return new QueueEntryRemoval(queueEntries.calls(), shared, lease, () -> request.apply(as));
    }

    private void removeAgain(Duration age) {
        if (!lease.remaining().isZero() && !queueEntries.calls().closed()) {
            queueEntries.clear(id, removal(0));
            if (age.compareTo(LONGEST_PAUSE) < 0) {
                removeAgainAfter(age);
            }
        }
    }
}
