package dev.store.server.kernel.read;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.NamedThreads;
import dev.store.server.kernel.concurrent.FatalErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The thread pool for reads that may access the disk, so that they never block an event loop. The queue is bounded, and
 * a read is rejected when it is full. A read costs what it returns; other work belongs on the {@linkplain #work work pool}.
 */
public final class ReadPool implements AutoCloseable {
    private final ThreadPoolExecutor threads;
    private final AtomicInteger waiting = new AtomicInteger();
    private final int queue;
    private final WorkPool work;
    private final WorkPool searches;
    private final WorkPool resolutions;

    /**
     * Starts the pool.
     *
     * @param count the number of threads
     * @param queue the maximum number of queued reads
     */
    public ReadPool(int count, int queue) {
        this.queue = queue;
        threads = threads("store-read", count);
        work = new WorkPool("store-work", count, queue);
        searches = new WorkPool("store-search", Math.max(1, count / 2), queue);
        resolutions = new WorkPool("store-placeholders", count, queue);
    }

    static ThreadPoolExecutor threads(String name, int count) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new NamedThreads(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** The separate threads for the checks of writes, whose cost the input decides. */
    public WorkPool work() {
        return work;
    }

    /** The threads for searches, diffs and filters, which any reader can make slow. They delay neither writes nor resolved reads. */
    public WorkPool searches() {
        return searches;
    }

    /** The threads that resolve and convert entries for applications. */
    public WorkPool resolutions() {
        return resolutions;
    }

    /** Runs a read. Fails immediately with {@code OVERLOADED} if the queue is full. */
    public <T> CompletableFuture<T> submit(Supplier<T> read) {
        CompletableFuture<T> response = new CompletableFuture<>();
        if (waiting.incrementAndGet() > queue) {
            waiting.decrementAndGet();
            response.completeExceptionally(new StoreException(
                    ErrorCode.OVERLOADED, "reads waiting: " + queue + " (expected: fewer, try again later)"));
            return response;
        }
        try {
            threads.execute(() -> {
                waiting.decrementAndGet();
                run(read, response);
            });
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(stopping());
        }
        return response;
    }

    /**
     * An executor without the queue limit, for streams that were already admitted. Each stream has at most one queued
     * task.
     */
    public Executor forStreams() {
        return threads;
    }

    @Override
    public void close() {
        List.of(work, searches, resolutions).forEach(WorkPool::close);
        stop(threads);
    }

    static StoreException stopping() {
        return new StoreException(ErrorCode.NOT_READY, "the member is stopping");
    }

    static void stop(ThreadPoolExecutor threads) {
        threads.shutdown();
        try {
            threads.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
    }

    static <T> void run(Supplier<T> read, CompletableFuture<T> response) {
        try {
            response.complete(read.get());
        } catch (OutOfMemoryError e) {
            FatalErrors.escalate(e);
            response.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            response.completeExceptionally(e);
        }
    }
}
