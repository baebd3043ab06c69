package dev.store.server.kernel.records;

import dev.store.server.kernel.concurrent.SerialTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * Notifies subscribers of changed keys on a separate thread. The thread that updates the in-memory views only records
 * which keys changed, so it never waits for a subscriber. Changes of one key that arrive before its dispatch are
 * coalesced. Thread-safe.
 *
 * @param <K> keys
 * @param <S> subscribers
 */
public final class ChangeFanOut<K, S> extends SubscriberIndex<K, S> {
    private final Set<K> changed = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<CompletableFuture<Void>> flushes = new LinkedBlockingQueue<>();
    private final SerialTask dispatcher;
    private final Consumer<K> onChange;
    private final Runnable onAllChanged;
    private volatile boolean allChanged;

    /** Both callbacks run on the executor, never concurrently. */
    public ChangeFanOut(Executor executor, Consumer<K> onChange, Runnable onAllChanged) {
        this.dispatcher = new SerialTask(executor, this::dispatch);
        this.onChange = onChange;
        this.onAllChanged = onAllChanged;
    }

    public void changed(K key) {
        changed.add(key);
        dispatcher.schedule();
    }

    /** Reports that any key may have changed, as after a snapshot was installed. */
    public void allChanged() {
        allChanged = true;
        dispatcher.schedule();
    }

    /** Completes once every change that was reported before this call has been dispatched. */
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        flushes.add(flushed);
        dispatcher.schedule();
        return flushed;
    }

    private void dispatch() {
        // Taken before the changes, so that these include all that were reported before a flush.
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        flushes.drainTo(waiting);
        if (allChanged) {
            allChanged = false;
            onAllChanged.run();
        }
        for (K key : List.copyOf(changed)) {
            // Removed first, so that a change during the callback is dispatched again.
            changed.remove(key);
            onChange.accept(key);
        }
        waiting.forEach(flushed -> flushed.complete(null));
    }
}
