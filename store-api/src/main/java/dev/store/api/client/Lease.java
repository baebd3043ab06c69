package dev.store.api.client;

import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that this client keeps alive until it is revoked, released with {@link #letGo()}, or lost. The client renews
 * it every third of its time to live (TTL), and at least twice a minute, batched with its other leases. Thread-safe.
 */
public sealed interface Lease extends AutoCloseable permits RenewedLease {
    /** The lease id, which you attach keys to. */
    long id();

    /** The time to live after each renewal. */
    Duration ttl();

    /**
     * A lower bound on the remaining lifetime, measured from when the last acknowledged keepalive was sent; 0 once the
     * lease is lost. The cluster never expires the lease earlier, regardless of member failures and clock jumps.
     */
    Duration remaining();

    /**
     * Completes with the reason when the lease is lost. The code is LEASE_NOT_FOUND if the cluster reports that the
     * lease is gone. It is another code if no keepalive was acknowledged for so long that the lease may have expired. A
     * lost lease is no longer renewed. The future does not complete after {@link #revoke()} or {@link #letGo()}.
     */
    CompletableFuture<StoreException> lost();

    /** Stops the keepalives. The lease expires after its TTL, unless another client renews it. */
    void letGo();

    /** Revokes the lease and deletes its keys. */
    CompletableFuture<LeaseRevocation> revoke();

    /**
     * Revokes the lease and waits for the result, at most for the client's timeout. If that fails, the lease expires
     * after its TTL.
     */
    @Override
    void close();
}
