package dev.store.server.compat.consul;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.server.core.http.LargeBodies;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Implements Consul's blocking queries (long polling). A request with {@code ?index=} gets its response when the result
 * changes after that index, or when its wait time has passed. Each waiting request has a watch.
 */
final class Waits {
    private static final Duration DEFAULT = Duration.ofMinutes(5);
    private static final Duration MOST = Duration.ofMinutes(10);

    private Waits() {}

    /** Reads the current result of a query. */
    @FunctionalInterface
    interface Query {
        /**
         * Computes the response, or signals that it {@linkplain LargeBodies#need needs} to reserve memory first.
         *
         * @param known the client's index, or the revision of the change that woke the query. The response's index is
         *     not lower, unless the cluster has not reached that revision
         */
        CompletableFuture<Answer> answer(ReadOptions read, long known);
    }

    /** Detects changes to the result of a query. */
    @FunctionalInterface
    interface Watch {
        /**
         * Completes the future with the revision of a change after the index. The watch is cancelled when the future
         * completes.
         */
        void begin(long index, CompletableFuture<Long> changed);
    }

    static CompletableFuture<Answer> answer(Ask ask, Watch watch, Query query) {
        ReadOptions read = ask.read();
        long index = ask.params().index();
        Duration given = ask.params().duration("wait");
        if (index == 0) {
            return LargeBodies.gather(ask.context(), () -> query.answer(read, 0));
        }
        Duration wait = given == null || given.isZero() ? DEFAULT : given.compareTo(MOST) > 0 ? MOST : given;
        CompletableFuture<Long> changed = new CompletableFuture<>();
        var timer =
                ask.context().eventLoop().schedule(() -> changed.complete(0L), wait.toMillis(), TimeUnit.MILLISECONDS);
        watch.begin(index, changed);
        return changed.whenComplete((revision, failure) -> timer.cancel(false)).thenCompose(revision -> {
            // This member has already applied the change, so the read is local unless the client asked for ?consistent.
            ReadOptions after = ask.params().has("consistent")
                    ? read
                    : ReadOptions.newBuilder()
                            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                            .setAtLeastRevision(revision)
                            .build();
            return LargeBodies.gather(ask.context(), () -> query.answer(after, Math.max(index, revision)));
        });
    }
}
