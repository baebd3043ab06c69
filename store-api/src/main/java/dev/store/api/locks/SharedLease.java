package dev.store.api.locks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.client.Lease;
import dev.store.api.client.LeaseClient;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A reference-counted lease that locks with the same TTL share. It is granted on first use, left to expire after it has
 * been unused for one TTL, and replaced if it is lost.
 */
final class SharedLease {
    /** A lock attaches two keys to its lease. The rest of the lease's limit is slack for concurrent requests. */
    private static final int USERS_MAX = Limits.LEASE_KEYS * 2 / 5;

    private static final Duration REVOCATION_TIMEOUT = Duration.ofMinutes(10);
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(5));

    private final LeaseClient leases;
    private final Calls calls;
    private final Duration ttl;
    private @Nullable CompletableFuture<Lease> lease;
    private final Map<Long, Set<Consumer<StoreException>>> listeners = new HashMap<>();
    private final Map<Long, StoreException> losses = new HashMap<>();
    private @Nullable SharedLease overflow;
    private int users;
    private long uses;

    /** Cancels the task that ends the unused lease. Otherwise each release would leave a task for a whole TTL. */
    @GuardedBy("this")
    private Runnable cancelEnd = () -> {};

    SharedLease(LeaseClient leases, Calls calls, Duration ttl) {
        this.leases = leases;
        this.calls = calls;
        this.ttl = ttl;
    }

    /** Returns this lease, or another one with the same time to live if this one has no room for more locks. */
    synchronized SharedLease withRoom() {
        if (users < USERS_MAX) {
            return this;
        }
        if (overflow == null) {
            overflow = new SharedLease(leases, calls, ttl);
        }
        return overflow.withRoom();
    }

    /** Adds a reference, which must be dropped with {@link #release}. */
    synchronized CompletableFuture<Lease> use() {
        users++;
        uses++;
        cancelEnd.run();
        CompletableFuture<Lease> present = lease;
        if (present == null || present.isCompletedExceptionally() || isLost(present)) {
            losses.clear();
            present = leases.open(ttl).thenApply(opened -> {
                follow(opened);
                return opened;
            });
            lease = present;
        }
        return present.thenApply(opened -> opened);
    }

    private static boolean isLost(CompletableFuture<Lease> opened) {
        Lease granted = granted(opened);
        return granted != null && granted.remaining().isZero();
    }

    /** The result of a grant; null while it is in flight, and if it has failed. */
    private static @Nullable Lease granted(CompletableFuture<Lease> grant) {
        return grant.isDone() && !grant.isCompletedExceptionally() ? grant.join() : null;
    }

    synchronized void release() {
        users--;
        long seen = uses;
        if (users == 0) {
            cancelEnd = calls.after(ttl, () -> endIfUnused(seen));
        }
    }

    private void endIfUnused(long seen) {
        CompletableFuture<Lease> present;
        synchronized (this) {
            if (users > 0 || uses != seen || lease == null) {
                return;
            }
            present = lease;
            lease = null;
        }
        var _ = present.thenAccept(Lease::letGo);
    }

    /**
     * Gives a lease up immediately if it has no references, so that entries that cannot be removed end with it.
     */
    void letGoIfUnused(Lease of) {
        synchronized (this) {
            CompletableFuture<Lease> present = lease;
            if (users > 0 || present == null || granted(present) != of) {
                return;
            }
            lease = null;
        }
        giveUp(of);
    }

    /**
     * Stops renewing a lease, and revokes it when the cluster is reachable. A new leader restarts every TTL, so the lease would
     * otherwise block its locks for a whole TTL after an outage.
     */
    private void giveUp(Lease of) {
        revoke(of, System.nanoTime() + REVOCATION_TIMEOUT.toNanos(), 0);
    }

    private void revoke(Lease of, long untilNanos, int failures) {
        var _ = of.revoke().whenComplete((revoked, failure) -> {
            if (failure != null
                    && GrpcErrors.fromGrpc(failure).code().retryable()
                    && untilNanos - System.nanoTime() > 0
                    && !calls.closed()) {
                var _ = calls.after(BACKOFF.pause(failures), () -> revoke(of, untilNanos, failures + 1));
            }
        });
    }

    /**
     * Registers a listener for the loss of the lease, and calls it immediately if the lease is already lost. A lease
     * lives much longer than its locks, so listeners must be {@linkplain #unlisten removed}.
     */
    void listen(Lease of, Consumer<StoreException> listener) {
        StoreException already;
        synchronized (this) {
            listeners.computeIfAbsent(of.id(), id -> new LinkedHashSet<>()).add(listener);
            already = losses.get(of.id());
        }
        if (already != null) {
            unlisten(of, listener);
            listener.accept(already);
        }
    }

    synchronized void unlisten(Lease of, Consumer<StoreException> listener) {
        Set<Consumer<StoreException>> ofLease = listeners.get(of.id());
        if (ofLease != null && ofLease.remove(listener) && ofLease.isEmpty()) {
            listeners.remove(of.id());
        }
    }

    private void follow(Lease opened) {
        var _ = opened.lost().thenAccept(cause -> {
            Set<Consumer<StoreException>> toNotify;
            synchronized (this) {
                losses.put(opened.id(), cause);
                toNotify = listeners.remove(opened.id());
            }
            if (toNotify != null) {
                toNotify.forEach(listener -> listener.accept(cause));
            }
            // The holders have been told first. Any other cause is the cluster's own verdict on the lease.
            if (cause.code().retryable()) {
                giveUp(opened);
            }
        });
    }

    static StoreException lost(String name, Throwable cause) {
        return new StoreException(
                ErrorCode.LOCK_LOST,
                "lock \"" + name + "\": its lease is lost (" + cause.getMessage() + ")",
                Map.of(),
                cause);
    }
}
