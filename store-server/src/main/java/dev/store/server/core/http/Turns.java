package dev.store.server.core.http;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** An asynchronous FIFO semaphore whose permits are held by owner objects. */
final class Turns {
    private final int most;

    // Guarded by this.
    private final Set<Object> holders = new HashSet<>();
    private final Map<Object, CompletableFuture<Void>> waiting = new LinkedHashMap<>();

    Turns(int most) {
        this.most = most;
    }

    synchronized boolean isHeldBy(Object who) {
        return holders.contains(who);
    }

    /** Acquires a permit if one is free, without waiting. */
    synchronized boolean take(Object who) {
        if (holders.size() < most) {
            holders.add(who);
        }
        return holders.contains(who);
    }

    /** Completes when the owner has a permit, which it holds until it {@linkplain #leave releases} it. */
    synchronized CompletableFuture<Void> await(Object who) {
        return take(who)
                ? CompletableFuture.completedFuture(null)
                : waiting.computeIfAbsent(who, next -> new CompletableFuture<>());
    }

    /** Releases the owner's permit, or cancels its wait. */
    void leave(Object who) {
        CompletableFuture<Void> givenUp;
        CompletableFuture<Void> next = null;
        synchronized (this) {
            givenUp = waiting.remove(who);
            if (holders.remove(who) && !waiting.isEmpty()) {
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
