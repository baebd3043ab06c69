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
 * Runs reads that may produce large responses. A read starts only when the {@link AnswerMemory} has room, so that data
 * is not loaded only to wait in memory. It fails with {@code OVERLOADED} if there is no room within a timeout.
 */
public final class BulkReads {
    /** The maximum wait for room. A shorter call deadline takes precedence. */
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
                            .withDescription("the client cancelled the call")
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
                    // Checked on the pool thread, because reads ahead of this one may have used up the budget.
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
