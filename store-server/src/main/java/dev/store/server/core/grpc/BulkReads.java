package dev.store.server.core.grpc;

import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyspaceView;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads whose answers may be large. Each begins once there is room for an answer in the {@link AnswerMemory}, so that nothing
 * is read only to wait, and fails with {@code OVERLOADED} if there is none for long.
 */
public final class BulkReads {
    /** Longest wait for room; a caller with less time waits no longer than that. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Reads reads;
    private final AnswerMemory answers;

    public BulkReads(Reads reads) {
        this(reads, AnswerMemory.ofProcess());
    }

    BulkReads(Reads reads, AnswerMemory answers) {
        this.reads = reads;
        this.answers = answers;
    }

    /** Reads on the read pool, as {@link Reads#large} does. */
    public <T> CompletableFuture<T> read(ReadOptions options, Function<KeyspaceView, T> read) {
        Context call = Context.current();
        long endNanos = System.nanoTime() + patience(call).toNanos();
        return reads.open(options).thenCompose(view -> {
            CompletableFuture<T> answer = new CompletableFuture<>();
            Runnable evaluation = () -> {
                if (call.isCancelled()) {
                    throw io.grpc.Status.CANCELLED
                            .withDescription("the caller ended the call")
                            .asRuntimeException();
                }
                answer.complete(read.apply(view));
            };
            evaluate(evaluation, endNanos, answer);
            return answer.whenComplete((done, failure) -> view.close());
        });
    }

    private void evaluate(Runnable evaluation, long endNanos, CompletableFuture<?> answer) {
        var unused = reads.pool()
                .submit(() -> {
                    // Looked at here, as the reads that ran before may have filled it.
                    boolean room = answers.hasRoom();
                    if (room) {
                        evaluation.run();
                    }
                    return room;
                })
                .thenCompose(ran -> ran
                        ? CompletableFuture.completedFuture(ran)
                        : answers.room(Duration.ofNanos(endNanos - System.nanoTime()))
                                .thenApply(room -> ran))
                .whenComplete((ran, failure) -> {
                    if (failure != null) {
                        answer.completeExceptionally(failure);
                    } else if (!ran) {
                        evaluate(evaluation, endNanos, answer);
                    }
                });
    }

    private static Duration patience(Context call) {
        Deadline deadline = call.getDeadline();
        return deadline == null
                ? PATIENCE
                : Duration.ofNanos(Math.min(PATIENCE.toNanos(), deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }
}
