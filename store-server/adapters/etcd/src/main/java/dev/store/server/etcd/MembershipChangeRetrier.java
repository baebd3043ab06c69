package dev.store.server.etcd;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.MembershipChange;
import dev.store.server.etcd.protocol.EtcdErrors;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Retries membership changes while another one is in progress. etcd queues such changes, so its clients do not retry.
 * Ratis rejects a change while another is in progress, which can last beyond the response to that change.
 */
final class MembershipChangeRetrier {
    private static final long RETRY_MS = 200;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final Set<ErrorCode> BUSY = Set.of(ErrorCode.MEMBERSHIP_BUSY);
    private static final Set<ErrorCode> NOT_READY =
            Set.of(ErrorCode.MEMBERSHIP_BUSY, ErrorCode.LEARNER_NOT_READY, ErrorCode.NO_LEADER);

    private final Function<MembershipChange, CompletableFuture<Void>> replica;
    private final ScheduledExecutorService timer;

    MembershipChangeRetrier(
            Function<MembershipChange, CompletableFuture<Void>> replica, ScheduledExecutorService timer) {
        this.replica = replica;
        this.timer = timer;
    }

    /** Makes a change as soon as no other is in progress. */
    CompletableFuture<Void> change(MembershipChange change) {
        return withRetries(change, BUSY);
    }

    /** Promotes a learner as soon as it has caught up. */
    CompletableFuture<Void> promote(MembershipChange promotion) {
        return withRetries(promotion, NOT_READY);
    }

    private CompletableFuture<Void> withRetries(MembershipChange change, Set<ErrorCode> retryable) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        attempt(change, retryable, System.nanoTime(), result);
        return result;
    }

    private void attempt(
            MembershipChange change, Set<ErrorCode> retryable, long since, CompletableFuture<Void> result) {
        var _ = replica.apply(change).whenComplete((done, failure) -> {
            if (failure == null) {
                result.complete(null);
                return;
            }
            StoreException error = GrpcErrors.fromGrpc(failure);
            if (!retryable.contains(error.code()) || System.nanoTime() - since > TIMEOUT_NANOS) {
                result.completeExceptionally(error);
                return;
            }
            try {
                var _ = timer.schedule(
                        () -> attempt(change, retryable, since, result), RETRY_MS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                result.completeExceptionally(EtcdErrors.stopped());
            }
        });
    }
}
