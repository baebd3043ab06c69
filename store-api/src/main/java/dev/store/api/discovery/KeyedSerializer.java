package dev.store.api.discovery;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs asynchronous calls with the same key one at a time, in FIFO order, so that none overwrites a later one.
 * Thread-safe.
 */
final class KeyedSerializer<K> {
    /** The completion of the last call for each key that has one in flight. */
    private final Map<K, CompletableFuture<Void>> last = new HashMap<>();

    <T> CompletableFuture<T> submit(K thing, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> before;
        synchronized (this) {
            before = last.put(thing, mine);
        }
        CompletableFuture<T> result = (before == null ? CompletableFuture.<Void>completedFuture(null) : before)
                .thenCompose(ended -> call.get());
        // Return a copy: if the caller cancelled this future, the callback that starts the next call would not wait for
        // this one.
        var _ = result.whenComplete((done, failure) -> {
            synchronized (this) {
                last.remove(thing, mine);
            }
            mine.complete(null);
        });
        return result.copy();
    }
}
