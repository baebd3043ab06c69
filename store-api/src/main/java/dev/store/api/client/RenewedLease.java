package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A lease that {@link LeaseRenewer} renews. Non-volatile fields are used only within its synchronization context. */
final class RenewedLease implements Lease {
    /**
     * Caps the renewal interval, so that the holder of a long lease soon learns if a restore or an operator revoked it.
     */
    private static final long LONGEST_INTERVAL_NANOS = 30_000_000_000L;

    private final CallScope scope;
    private final long id;
    private final CompletableFuture<Lease> first = new CompletableFuture<>();
    private final CompletableFuture<StoreException> lost = new CompletableFuture<>();
    private volatile long ttlNanos;
    private volatile long expiresNanos;
    private volatile boolean over;
    private volatile boolean eager;
    private long dueNanos;

    /** Creates a handle for an existing lease with unknown TTL. {@link #first} completes after the first renewal. */
    RenewedLease(CallScope scope, long id) {
        this(scope, id, 0, System.nanoTime());
        // The first renewal may take as long as a call's timeout.
        expiresNanos = System.nanoTime() + scope.settings.timeoutNanos();
        dueNanos = System.nanoTime();
    }

    /** Creates a handle for a lease whose grant request was sent at {@code sentNanos}. */
    RenewedLease(CallScope scope, long id, long ttlNanos, long sentNanos) {
        this.scope = scope;
        this.id = id;
        this.ttlNanos = ttlNanos;
        this.expiresNanos = sentNanos + ttlNanos;
        this.dueNanos = sentNanos + intervalNanos(ttlNanos);
    }

    /** Marks a newly granted lease as ready, without waiting for a renewal. */
    RenewedLease granted() {
        first.complete(this);
        return this;
    }

    CompletableFuture<Lease> first() {
        return first;
    }

    String namespace() {
        return scope.namespace();
    }

    /** The TTL that the cluster last reported, in ns; 0 if it has not reported one yet. */
    long ttlNanos() {
        return ttlNanos;
    }

    long dueNanos() {
        return dueNanos;
    }

    long expiresNanos() {
        return expiresNanos;
    }

    /** How early the lease may be renewed so that it can be batched with others. */
    long slackNanos() {
        return intervalNanos(ttlNanos) / 4;
    }

    /** The interval between renewals. */
    static long intervalNanos(long ttlNanos) {
        return Math.min(ttlNanos / 3, LONGEST_INTERVAL_NANOS);
    }

    /** Makes the later renewals three times as frequent. */
    void renewEagerly() {
        eager = true;
    }

    void due(long nanos) {
        dueNanos = nanos;
    }

    /** Records that the renewal sent at {@code sentNanos} was acknowledged. */
    void renewed(long newTtlNanos, long sentNanos) {
        ttlNanos = newTtlNanos;
        expiresNanos = sentNanos + newTtlNanos;
        dueNanos = sentNanos + intervalNanos(eager ? newTtlNanos / 3 : newTtlNanos);
        if (!first.isDone()) {
            scope.context.complete(() -> first.complete(this), scope.settings.timeoutNanos());
        }
    }

    void lose(StoreException cause) {
        if (!over) {
            over = true;
            // Use another thread: callbacks on these futures may block, and the other leases must still be renewed.
            scope.context.complete(
                    () -> {
                        if (!first.completeExceptionally(cause)) {
                            lost.complete(cause);
                        }
                    },
                    scope.settings.timeoutNanos());
        }
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Duration ttl() {
        return Duration.ofNanos(ttlNanos);
    }

    @Override
    public Duration remaining() {
        return over ? Duration.ZERO : Duration.ofNanos(Math.max(0, expiresNanos - System.nanoTime()));
    }

    @Override
    public CompletableFuture<StoreException> lost() {
        return lost.copy();
    }

    @Override
    public void letGo() {
        over = true;
        scope.context.keepAlives().remove(this);
    }

    @Override
    public CompletableFuture<LeaseRevocation> revoke() {
        letGo();
        return new LeaseClient(scope).revoke(id);
    }

    @Override
    public void close() {
        try {
            revoke().join();
        } catch (CompletionException e) {
            // The lease will expire by itself, or already has (LEASE_NOT_FOUND).
            letGo();
        }
    }

    static StoreException denied(long id) {
        return new StoreException(
                ErrorCode.PERMISSION_DENIED,
                "this client may not renew lease " + id
                        + " (expected: a lease that it granted, or the roles of the lease's owner)");
    }

    static StoreException notFound(long id) {
        return new StoreException(
                ErrorCode.LEASE_NOT_FOUND,
                "lease: " + id + " (expected: an existing lease; it has expired or was revoked)");
    }
}
