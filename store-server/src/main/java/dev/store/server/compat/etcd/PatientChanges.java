package dev.store.server.compat.etcd;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.MembershipChange;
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
final class PatientChanges {
    private static final long RETRY_MS = 200;
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final Set<ErrorCode> BUSY = Set.of(ErrorCode.MEMBERSHIP_BUSY);
    private static final Set<ErrorCode> EARLY =
            Set.of(ErrorCode.MEMBERSHIP_BUSY, ErrorCode.LEARNER_NOT_READY, ErrorCode.NO_LEADER);

    private final Function<MembershipChange, CompletableFuture<Void>> replica;
    private final ScheduledExecutorService timer;

    PatientChanges(Function<MembershipChange, CompletableFuture<Void>> replica, ScheduledExecutorService timer) {
        this.replica = replica;
        this.timer = timer;
    }

    /** Makes a change as soon as no other is in progress. */
    CompletableFuture<Void> whenFree(MembershipChange change) {
        return patiently(change, BUSY);
    }

    /** Promotes a learner as soon as it has caught up. */
    CompletableFuture<Void> onceReady(MembershipChange promotion) {
        return patiently(promotion, EARLY);
    }

    private CompletableFuture<Void> patiently(MembershipChange change, Set<ErrorCode> passing) {
        CompletableFuture<Void> made = new CompletableFuture<>();
        attempt(change, passing, System.nanoTime(), made);
        return made;
    }

    private void attempt(MembershipChange change, Set<ErrorCode> passing, long since, CompletableFuture<Void> made) {
        var unused = replica.apply(change).whenComplete((done, failure) -> {
            if (failure == null) {
                made.complete(null);
                return;
            }
            StoreException error = GrpcErrors.fromGrpc(failure);
            if (!passing.contains(error.code()) || System.nanoTime() - since > LIMIT_NANOS) {
                made.completeExceptionally(error);
                return;
            }
            try {
                var unusedToo =
                        timer.schedule(() -> attempt(change, passing, since, made), RETRY_MS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                made.completeExceptionally(EtcdErrors.stopped());
            }
        });
    }
}
