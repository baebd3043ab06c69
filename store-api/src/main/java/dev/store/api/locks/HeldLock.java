package dev.store.api.locks;

import dev.store.api.client.Bytes;
import dev.store.api.error.StoreException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that was granted. It is held until it is released or its lease is lost.
 *
 * <p>A loss notification is not enough for mutual exclusion, because this process can be paused until after the lease
 * expires. Make the protected writes require the {@linkplain #token fencing token}:
 * {@code Op.txn().requireLock(lock.name(), lock.token())}.
 */
public interface HeldLock extends AutoCloseable {
    /** Name of the lock. */
    String name();

    /** The owner name of this holder. */
    String owner();

    /** The fencing token: greater than that of any earlier holder. */
    long token();

    /** The lease that the lock is attached to. */
    long leaseId();

    /**
     * Completes with the reason when the lock is lost, or may have been lost because its lease could not be renewed in
     * time. Does not complete when the lock is released.
     */
    CompletableFuture<StoreException> lost();

    /**
     * Runs a task on this thread, and interrupts it if the lock is lost.
     *
     * @return the task's result
     * @throws StoreException with LOCK_LOST if the lock was lost before the task finished, even if the task succeeded
     */
    default <T> T during(Callable<T> work) throws Exception {
        return InterruptibleWork.run(this, work);
    }

    /** Changes the value that this holder publishes. Fails with LOCK_NOT_HELD if the lock is lost. */
    CompletableFuture<Void> proclaim(Bytes value);

    /**
     * Releases the lock. Fails with LOCK_NOT_HELD if it is already lost. If the cluster is unreachable, the client
     * keeps retrying in the background until the lock is free or the client is closed.
     */
    CompletableFuture<Void> unlock();

    /** Releases the lock and waits at most for the client's timeout. Retries continue as for {@link #unlock}. */
    @Override
    void close();
}
