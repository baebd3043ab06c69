package dev.store.server.kernel.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.WorkBudget;
import dev.store.raft.Caller;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads for computations whose cost the input decides, such as schema validation, so that they never delay reads. One
 * namespace never gets all threads, and namespaces take turns. A computation stops at its next {@linkplain WorkBudget step} once its
 * caller has gone or its future is cancelled. Thread-safe.
 */
public final class WorkPool implements AutoCloseable {
    private static final class Lane {
        final Queue<Runnable> waiting = new ArrayDeque<>();
        /** The tasks that were handed to the threads. If tasks are waiting, it equals {@link #share}. */
        int started;
    }

    private final ThreadPoolExecutor threads;
    private final int share;
    private final int queue;

    @GuardedBy("this")
    private final Map<String, Lane> lanes = new HashMap<>();

    /**
     * Starts the pool.
     *
     * @param share the threads that one namespace may use; the pool has one more
     * @param queue the maximum number of queued computations of one namespace
     */
    public WorkPool(String name, int share, int queue) {
        this.share = share;
        this.queue = queue;
        threads = ReadPool.threads(name, share + 1);
    }

    /** Runs a computation. Fails immediately with {@code OVERLOADED} if the queue of the caller's namespace is full. */
    public <T> CompletableFuture<T> submit(Caller caller, Supplier<T> work) {
        return submit(caller, work, queue);
    }

    private synchronized <T> CompletableFuture<T> submit(Caller caller, Supplier<T> work, int maxWaiting) {
        String namespace = caller.namespace();
        Lane lane = lanes.computeIfAbsent(namespace, _ -> new Lane());
        if (lane.waiting.size() >= maxWaiting) {
            return CompletableFuture.failedFuture(new StoreException(
                    ErrorCode.OVERLOADED, "computations waiting: " + queue + " (expected: fewer, try again later)"));
        }
        CompletableFuture<T> response = new CompletableFuture<>();
        BooleanSupplier gone = () -> caller.gone().getAsBoolean() || response.isCancelled();
        Runnable task = () -> ReadPool.run(() -> compute(gone, work), response);
        if (lane.started == share) {
            lane.waiting.add(task);
        } else if (start(namespace, lane, task)) {
            lane.started++;
        } else {
            return CompletableFuture.failedFuture(ReadPool.stopping());
        }
        return response;
    }

    /** Like {@link #submit(Caller, Supplier)} without the queue limit, for a stream that has at most one such computation. */
    public <T> CompletableFuture<T> submitForStream(Caller caller, Supplier<T> work) {
        return submit(caller, work, Integer.MAX_VALUE);
    }

    private <T> T compute(BooleanSupplier gone, Supplier<T> work) {
        try {
            return WorkBudget.until(() -> gone.getAsBoolean() || threads.isShutdown(), work);
        } catch (StoreException e) {
            // A client retries this error on another member.
            throw e.code() == ErrorCode.CANCELED && threads.isShutdown() ? ReadPool.stopping() : e;
        }
    }

    /** Returns false if the pool is closed. */
    private boolean start(String namespace, Lane lane, Runnable task) {
        try {
            threads.execute(() -> {
                for (Runnable next = task; next != null; next = finish(namespace, lane)) {
                    next.run();
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Queues the lane's next task behind those of other namespaces. A closed pool returns it, so that its future fails. */
    private synchronized @Nullable Runnable finish(String namespace, Lane lane) {
        Runnable next = lane.waiting.poll();
        if (next == null && --lane.started == 0) {
            lanes.remove(namespace);
        }
        return next == null || start(namespace, lane, next) ? null : next;
    }

    @Override
    public void close() {
        ReadPool.stop(threads);
    }
}
