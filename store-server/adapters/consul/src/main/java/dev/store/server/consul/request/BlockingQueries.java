package dev.store.server.consul.request;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.server.consul.protocol.ConsulResponse;
import dev.store.server.kernel.http.LargeHttpResponses;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Implements Consul's blocking queries (long polling). A request with {@code ?index=} gets its response when the result
 * changes after that index, or when its wait time has passed. Each waiting request has a watch.
 */
public final class BlockingQueries {
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private BlockingQueries() {}

    /** Reads the current result of a query. */
    @FunctionalInterface
    public interface Query {
        /**
         * Computes the response, or signals that it {@linkplain LargeHttpResponses#need needs} to reserve memory first.
         *
         * @param minIndex the client's index, or the revision of the change that woke the query. The response's index is
         *     not lower, unless the cluster has not reached that revision
         */
        CompletableFuture<ConsulResponse> execute(ReadOptions read, long minIndex);
    }

    /** Detects changes to the result of a query. */
    @FunctionalInterface
    public interface Watch {
        /**
         * Completes the future with the revision of a change after the index. The watch is cancelled when the future
         * completes.
         */
        void start(long index, CompletableFuture<Long> changed);
    }

    public static CompletableFuture<ConsulResponse> execute(ConsulRequest request, Watch watch, Query query) {
        ReadOptions read = request.readOptions();
        return request.backend().awaitInitialRevision(request, read).thenCompose(_ -> run(request, read, watch, query));
    }

    /** Like {@link #execute}, for a result that depends on no stored data, and so needs no majority. */
    public static CompletableFuture<ConsulResponse> executeLocally(ConsulRequest request, Watch watch, Query query) {
        ReadOptions local = request.readOptions().toBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .build();
        return run(request, local, watch, query);
    }

    private static CompletableFuture<ConsulResponse> run(
            ConsulRequest request, ReadOptions read, Watch watch, Query query) {
        long index = request.params().index();
        Duration given = request.params().duration("wait");
        if (index == 0) {
            return LargeHttpResponses.gather(request.context(), () -> query.execute(read, 0));
        }
        Duration wait =
                given == null || given.isZero() ? DEFAULT_WAIT : given.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : given;
        CompletableFuture<Long> changed = new CompletableFuture<>();
        var timer = request.context()
                .eventLoop()
                .schedule(() -> changed.complete(0L), wait.toMillis(), TimeUnit.MILLISECONDS);
        watch.start(index, changed);
        // Once the member has every write from before the request, a later local read is linearizable. Confirming
        // that during the wait keeps the round trip to the leader out of the response to a change.
        CompletableFuture<?> confirmed = read.getConsistency() == ReadConsistency.READ_CONSISTENCY_LINEARIZABLE
                        && !request.params().has("consistent")
                ? request.backend().awaitFresh(request, read)
                : CompletableFuture.completedFuture(null);
        var _ = confirmed.exceptionally(failure -> {
            changed.completeExceptionally(failure);
            return null;
        });
        return changed.whenComplete((revision, failure) -> timer.cancel(false))
                .thenCompose(revision -> confirmed.thenApply(fresh -> revision))
                .thenCompose(revision -> {
                    ReadOptions after = request.params().has("consistent")
                            ? read
                            : ReadOptions.newBuilder()
                                    .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                                    .setAtLeastRevision(revision)
                                    .build();
                    return LargeHttpResponses.gather(
                            request.context(), () -> query.execute(after, Math.max(index, revision)));
                });
    }
}
