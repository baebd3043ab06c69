package dev.store.server.core.read;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.server.core.memory.ResponseMemory;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs reads that may produce large responses. A read starts only when the {@link ResponseMemory} has room, so that data
 * is not loaded only to wait in memory. It fails with {@code OVERLOADED} if there is no room within a timeout.
 */
public final class BulkReads {
    /** The maximum wait for room. A shorter call deadline takes precedence. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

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
        Context call = Context.current();
        long endNanos = System.nanoTime() + timeout(call).toNanos();
        return reads.open(options).thenCompose(view -> {
            CompletableFuture<T> response = new CompletableFuture<>();
            Runnable evaluation = () -> {
                if (call.isCancelled()) {
                    throw io.grpc.Status.CANCELLED
                            .withDescription("the client cancelled the call")
                            .asRuntimeException();
                }
                response.complete(read.apply(view));
            };
            evaluate(evaluation, endNanos, response);
            return response.whenComplete((done, failure) -> view.close());
        });
    }

    private void evaluate(Runnable evaluation, long endNanos, CompletableFuture<?> response) {
        var _ = reads.pool()
                .submit(() -> {
                    // Checked on the pool thread, because reads ahead of this one may have used up the budget.
                    boolean room = responses.hasRoom();
                    if (room) {
                        evaluation.run();
                    }
                    return room;
                })
                .thenCompose(ran -> ran
                        ? CompletableFuture.completedFuture(ran)
                        : responses
                                .awaitRoom(Duration.ofNanos(endNanos - System.nanoTime()))
                                .thenApply(room -> ran))
                .whenComplete((ran, failure) -> {
                    if (failure != null) {
                        response.completeExceptionally(failure);
                    } else if (!ran) {
                        evaluate(evaluation, endNanos, response);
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
