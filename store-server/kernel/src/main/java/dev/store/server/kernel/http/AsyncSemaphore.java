package dev.store.server.kernel.http;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** An asynchronous FIFO semaphore whose permits are held by owner objects. */
final class AsyncSemaphore {
    private final int permits;

    // Guarded by this.
    private final Set<Object> holders = new HashSet<>();
    private final Map<Object, CompletableFuture<Void>> waiting = new LinkedHashMap<>();

    AsyncSemaphore(int permits) {
        this.permits = permits;
    }

    synchronized boolean isHeldBy(Object owner) {
        return holders.contains(owner);
    }

    /** Acquires a permit if one is free, without waiting. */
    synchronized boolean tryAcquire(Object owner) {
        if (holders.size() < permits) {
            holders.add(owner);
        }
        return holders.contains(owner);
    }

    /** Completes when the owner has a permit, which it holds until it {@linkplain #release releases} it. */
    synchronized CompletableFuture<Void> acquire(Object owner) {
        return tryAcquire(owner)
                ? CompletableFuture.completedFuture(null)
                : waiting.computeIfAbsent(owner, next -> new CompletableFuture<>());
    }

    /** Releases the owner's permit, or cancels its wait. */
    void release(Object owner) {
        CompletableFuture<Void> givenUp;
        CompletableFuture<Void> next = null;
        synchronized (this) {
            givenUp = waiting.remove(owner);
            if (holders.remove(owner) && !waiting.isEmpty()) {
                Iterator<Map.Entry<Object, CompletableFuture<Void>>> line =
                        waiting.entrySet().iterator();
                Map.Entry<Object, CompletableFuture<Void>> first = line.next();
                holders.add(first.getKey());
                next = first.getValue();
                line.remove();
            }
        }
        if (givenUp != null) {
            givenUp.completeExceptionally(new StoreException(ErrorCode.CANCELED, "the client has disconnected"));
        }
        if (next != null) {
            next.complete(null);
        }
    }
}
