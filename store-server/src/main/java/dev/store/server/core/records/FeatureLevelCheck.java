package dev.store.server.core.records;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the cluster has reached a feature level, a version number that all members must support. Features that
 * must wait for the end of a rolling upgrade use this check.
 *
 * <p>A level takes effect with the first log entry after the leader has heard from all members. A new or idle cluster
 * may not have such an entry yet, so this class commits empty ones. Only the first query waits for the leader to poll
 * the members. In a cluster that really has older members, later queries cost at most one empty entry per second.
 */
public final class FeatureLevelCheck {
    private static final Caller JOB = Caller.job("feature-level");
    /** How long the first query waits for the level. The leader polls the members once a second. */
    private static final long FIRST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Executor LATER = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private final Replica replica;
    private final Records records;
    private final int level;

    // Guarded by this.
    private @Nullable CompletableFuture<Boolean> probe;
    private long probedNanos;

    public FeatureLevelCheck(Replica replica, Records records, int level) {
        this.replica = replica;
        this.records = records;
        this.level = level;
    }

    /** Completes with whether the level is in effect; fails if the cluster cannot commit an entry. */
    public CompletableFuture<Boolean> isReached() {
        return isKnownReached() || isHeld() ? CompletableFuture.completedFuture(isKnownReached()) : shared();
    }

    /** Whether this member has seen the level take effect. Call it after {@link #isReached} has completed. */
    public boolean isKnownReached() {
        return replica.featureLevel() >= level;
    }

    /**
     * Throws unless this member has seen the level take effect. Call it after {@link #isReached} has completed. Clients retry
     * the error, unless this member holds the level, which can last for days.
     *
     * @param feature describes the part of the request that needs the level
     */
    public void require(String feature) {
        if (isKnownReached()) {
            return;
        }
        if (isHeld()) {
            throw new StoreException(
                    ErrorCode.UNIMPLEMENTED,
                    "cannot use " + feature + ": cluster.max-feature-level holds the feature level at "
                            + replica.maxFeatureLevel() + " (expected: at least " + level
                            + "); remove that setting from all members once you no longer need to roll back",
                    Map.of("setting", "cluster.max-feature-level"),
                    null);
        }
        throw new StoreException(
                ErrorCode.NOT_READY,
                "some members do not support " + feature + "; finish the upgrade (see \"store status\"),"
                        + " and remove any hold by cluster.max-feature-level");
    }

    private boolean isHeld() {
        return replica.maxFeatureLevel() < level;
    }

    private synchronized CompletableFuture<Boolean> shared() {
        CompletableFuture<Boolean> last = probe;
        if (last == null || last.isCompletedExceptionally()) {
            last = attempt(System.nanoTime() + FIRST_WAIT_NANOS);
        } else if (last.isDone() && System.nanoTime() - probedNanos > PAUSE_NANOS) {
            probedNanos = System.nanoTime();
            last = attempt(probedNanos);
        }
        probe = last;
        return last.copy();
    }

    private CompletableFuture<Boolean> attempt(long deadlineNanos) {
        return records.commit(RecordCommand.by(JOB).build())
                .thenCompose(done -> records.fresh(ReadOptions.getDefaultInstance()))
                .thenCompose(revision -> {
                    boolean reached = replica.featureLevel() >= level;
                    return reached || System.nanoTime() - deadlineNanos >= 0
                            ? CompletableFuture.completedFuture(reached)
                            : CompletableFuture.supplyAsync(() -> deadlineNanos, LATER)
                                    .thenCompose(this::attempt);
                });
    }
}
