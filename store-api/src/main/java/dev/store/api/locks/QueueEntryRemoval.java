package dev.store.api.locks;

import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.client.Lease;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes an abandoned queue entry, and retries until the cluster confirms the removal. If the entry's lease is no
 * longer renewed, the entry expires with it.
 */
final class QueueEntryRemoval {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(100), Duration.ofSeconds(5));

    private final Calls calls;
    private final SharedLease shared;
    private final Lease lease;
    private final Supplier<CompletableFuture<?>> request;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private int failures;
    private long endsNanos;
    private boolean ending;

    /**
     * Prepares the removal.
     *
     * @param request sends one request to remove the entry
     */
    QueueEntryRemoval(Calls calls, SharedLease shared, Lease lease, Supplier<CompletableFuture<?>> request) {
        this.calls = calls;
        this.shared = shared;
        this.lease = lease;
        this.request = request;
    }

    /** Completes when the entry has been removed, or will expire on its own. */
    CompletableFuture<Void> done() {
        return done;
    }

    /**
     * Starts the removal.
     *
     * @return the result of the first attempt
     */
    CompletableFuture<Void> start() {
        attempt();
        return first;
    }

    // Each attempt is started by the completion of the previous one.
    private void attempt() {
        var _ = request.get().whenComplete((response, failure) -> onResponse(failure));
    }

    private void onResponse(@Nullable Throwable failure) {
        StoreException error = failure == null ? null : GrpcErrors.fromGrpc(failure);
        if (error == null || isFinal(error.code()) || calls.closed() || leaseIsOver()) {
            done.complete(null);
        } else {
            // Stop renewing the lease if it has no other users, so that the entry expires even if all retries fail.
            shared.letGoIfUnused(lease);
            var _ = calls.after(BACKOFF.pause(failures++), this::attempt);
        }
        if (error == null) {
            first.complete(null);
        } else {
            first.completeExceptionally(error);
        }
    }

    /** Whether an error is final, so that there is no point in retrying. */
    private static boolean isFinal(ErrorCode code) {
        return switch (code) {
            case LOCK_NOT_HELD, LEASE_NOT_FOUND, ALREADY_APPLIED, INVALID_ARGUMENT, UNIMPLEMENTED -> true;
            default -> false;
        };
    }

    /** Whether the lease has certainly expired, which is one TTL after its renewals stopped. */
    private boolean leaseIsOver() {
        if (!lease.remaining().isZero()) {
            return false;
        }
        long now = System.nanoTime();
        if (!ending) {
            ending = true;
            endsNanos = now + lease.ttl().toNanos();
        }
        return endsNanos - now <= 0;
    }
}
