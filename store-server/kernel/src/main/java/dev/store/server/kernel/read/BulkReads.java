package dev.store.server.kernel.read;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.kernel.memory.ResponseMemory;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs reads that may produce large responses. A read starts only when the {@link ResponseMemory} has room, so that data
 * is not loaded only to wait in memory. It fails with {@code OVERLOADED} if there is no room within a timeout.
 */
public final class BulkReads {
    /** The maximum wait for room. A shorter call deadline takes precedence. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private interface Pool<T> {
        CompletableFuture<Optional<T>> submit(Supplier<Optional<T>> task);
    }

    private final Reads reads;
    private final ResponseMemory responses;

    public BulkReads(Reads reads) {
        this(reads, ResponseMemory.ofProcess());
    }

    BulkReads(Reads reads, ResponseMemory responses) {
        this.reads = reads;
        this.responses = responses;
    }

    /** Reads on the read pool, as {@link Reads#large} does. */
    public <T> CompletableFuture<T> read(ReadOptions options, Function<KeyspaceView, T> read) {
        return read(reads.pool()::submit, options, read);
    }

    private <T> CompletableFuture<T> read(Pool<T> pool, ReadOptions options, Function<KeyspaceView, T> read) {
        Context call = Context.current();
        long endNanos = System.nanoTime() + timeout(call).toNanos();
        return reads.open(options).thenCompose(view -> {
            CompletableFuture<T> response = new CompletableFuture<>();
            Supplier<T> evaluation = () -> {
                if (call.isCancelled()) {
                    throw io.grpc.Status.CANCELLED
                            .withDescription("the client cancelled the call")
                            .asRuntimeException();
                }
                return read.apply(view);
            };
            evaluate(pool, evaluation, endNanos, response);
            return response.whenComplete((done, failure) -> view.close());
        });
    }

    /** Computes on one of the work pools. */
    public <T> CompletableFuture<T> compute(
            Function<ReadPool, WorkPool> pool, Caller caller, ReadOptions options, Function<KeyspaceView, T> work) {
        return read(task -> pool.apply(reads.pool()).submit(caller, task), options, work);
    }

    private <T> void evaluate(Pool<T> pool, Supplier<T> evaluation, long endNanos, CompletableFuture<T> response) {
        var _ = pool.submit(() -> {
                    // Checked on the pool thread, because reads ahead of this one may have used up the budget.
                    return responses.hasRoom() ? Optional.of(evaluation.get()) : Optional.empty();
                })
                .thenCompose(result -> result.isPresent()
                        ? CompletableFuture.completedFuture(result)
                        : responses
                                .awaitRoom(Duration.ofNanos(endNanos - System.nanoTime()))
                                .thenApply(room -> result))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        response.completeExceptionally(failure);
                    } else if (result.isPresent()) {
                        response.complete(result.get());
                    } else {
                        evaluate(pool, evaluation, endNanos, response);
                    }
                });
    }

    private static Duration timeout(Context call) {
        Deadline deadline = call.getDeadline();
        return deadline == null
                ? TIMEOUT
                : Duration.ofNanos(Math.min(TIMEOUT.toNanos(), deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }
}
