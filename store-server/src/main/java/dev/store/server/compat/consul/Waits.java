package dev.store.server.compat.consul;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.server.core.http.LargeBodies;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Blocking queries: a caller who names the index that he has seen is answered when what he asks for has changed after it, or when
 * his time is over. Beneath each is a watch.
 */
final class Waits {
    private static final Duration DEFAULT = Duration.ofMinutes(5);
    private static final Duration MOST = Duration.ofMinutes(10);

    private Waits() {}

    /** Answers from what is stored. */
    @FunctionalInterface
    interface Query {
        /**
         * Answers once, or says that it {@linkplain LargeBodies#need needs} a turn for that.
         *
         * @param known an index that the caller has seen, or that of a change that he is to be told of; the answer has no lower
         *     one, unless the cluster has not come so far
         */
        CompletableFuture<Answer> answer(ReadOptions read, long known);
    }

    /** Follows changes. */
    @FunctionalInterface
    interface Watch {
        /** Completes the future with the revision of a change after the index, and ends when it is complete. */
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
            // What has been waited for is here already; a leader is asked only if the caller wants that.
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
