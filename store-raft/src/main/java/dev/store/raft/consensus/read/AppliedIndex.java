package dev.store.raft.consensus.read;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks this member's applied index and revision, and lets callers wait until either reaches a value. */
public final class AppliedIndex {
    private record Waiter(long target, CompletableFuture<Void> future, boolean brief) {}

    /** Waking another thread costs more than completing this many brief waiters. */
    private static final int FEW = 4;

    private static final Logger LOG = LoggerFactory.getLogger(AppliedIndex.class);
    private static final long WARN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ScheduledExecutorService timer;
    private final Executor replies;
    private final Object lock = new Object();
    private final PriorityQueue<Waiter> byIndex = new PriorityQueue<>(Comparator.comparingLong(Waiter::target));
    private final PriorityQueue<Waiter> byRevision = new PriorityQueue<>(Comparator.comparingLong(Waiter::target));
    /** When a timed-out read was last logged. Guarded by the lock. */
    private long warnedAt = System.nanoTime() - WARN_INTERVAL_NANOS;

    private volatile long index = -1;
    private volatile long revision;

    public AppliedIndex(ScheduledExecutorService timer, Executor replies) {
        this.timer = timer;
        this.replies = replies;
    }

    public long index() {
        return index;
    }

    public long revision() {
        return revision;
    }

    /** Advances the index and the revision. Called on the apply thread after the new state has become visible. */
    public void advance(long newIndex, long newRevision) {
        List<Waiter> reached = new ArrayList<>();
        synchronized (lock) {
            index = newIndex;
            revision = newRevision;
            drain(byIndex, newIndex, reached);
            drain(byRevision, newRevision, reached);
        }
        if (reached.size() <= FEW && allBrief(reached)) {
            complete(reached);
        } else {
            replies.execute(() -> complete(reached));
        }
    }

    private static boolean allBrief(List<Waiter> waiters) {
        for (Waiter waiter : waiters) {
            if (!waiter.brief()) {
                return false;
            }
        }
        return true;
    }

    private static void complete(List<Waiter> waiters) {
        for (Waiter waiter : waiters) {
            waiter.future().complete(null);
        }
    }

    /** Completes when the index is applied; fails with {@code NOT_READY} after the timeout. */
    public CompletableFuture<Void> awaitIndex(long wanted, Duration timeout) {
        return index >= wanted
                ? CompletableFuture.completedFuture(null)
                : await(
                        byIndex,
                        wanted,
                        false,
                        timeout,
                        () -> new StoreException(
                                ErrorCode.NOT_READY,
                                "applied index: " + index + " (expected: at least " + wanted + " within "
                                        + timeout.toMillis() + " ms); this member is catching up"));
    }

    /** Completes when the revision is reached; fails with {@code REVISION_NOT_REACHED} after the timeout. */
    public CompletableFuture<Void> awaitRevision(long wanted, Duration timeout) {
        return awaitRevision(wanted, false, timeout);
    }

    /**
     * Waits for the revision of a write. It may complete on the apply thread, as the write's result does on the leader.
     */
    CompletableFuture<Void> awaitWrite(long wanted, Duration timeout) {
        return awaitRevision(wanted, true, timeout);
    }

    private CompletableFuture<Void> awaitRevision(long wanted, boolean brief, Duration timeout) {
        return revision >= wanted
                ? CompletableFuture.completedFuture(null)
                : await(
                        byRevision,
                        wanted,
                        brief,
                        timeout,
                        () -> new StoreException(
                                ErrorCode.REVISION_NOT_REACHED,
                                "revision: " + revision + " (expected: at least " + wanted + " within "
                                        + timeout.toMillis() + " ms)",
                                Map.of(
                                        "current_revision",
                                        Long.toString(revision),
                                        "wanted_revision",
                                        Long.toString(wanted)),
                                null));
    }

    @SuppressWarnings("ReferenceEquality")
    private CompletableFuture<Void> await(
            PriorityQueue<Waiter> queue, long target, boolean brief, Duration timeout, Supplier<StoreException> error) {
        Waiter waiter = new Waiter(target, new CompletableFuture<>(), brief);
        synchronized (lock) {
            if ((queue == byIndex ? index : revision) >= target) {
                return CompletableFuture.completedFuture(null);
            }
            queue.add(waiter);
        }
        ScheduledFuture<?> expiry = timer.schedule(
                () -> {
                    boolean warn;
                    synchronized (lock) {
                        queue.remove(waiter);
                        warn = queue == byIndex && mayWarn();
                    }
                    if (warn) {
                        LOG.warn(
                                "reads time out because this member is catching up: applied={} needed={}"
                                        + " waited={}ms",
                                index,
                                target,
                                timeout.toMillis());
                    }
                    replies.execute(() -> waiter.future().completeExceptionally(error.get()));
                },
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        var _ = waiter.future().whenComplete((ok, failure) -> expiry.cancel(false));
        return waiter.future();
    }

    /** Limits the warning to one per second. The caller holds the lock. */
    private boolean mayWarn() {
        long now = System.nanoTime();
        if (now - warnedAt < WARN_INTERVAL_NANOS) {
            return false;
        }
        warnedAt = now;
        return true;
    }

    /** Fails all waiters, because no more entries will be applied. */
    public void close() {
        failAll(new StoreException(ErrorCode.NOT_READY, "this member is stopping"));
    }

    /** Fails the callers that are waiting now. */
    public void failAll(StoreException error) {
        List<Waiter> left = new ArrayList<>();
        synchronized (lock) {
            drain(byIndex, Long.MAX_VALUE, left);
            drain(byRevision, Long.MAX_VALUE, left);
        }
        replies.execute(() -> left.forEach(waiter -> waiter.future().completeExceptionally(error)));
    }

    private static void drain(PriorityQueue<Waiter> queue, long reached, List<Waiter> out) {
        while (!queue.isEmpty() && queue.element().target() <= reached) {
            out.add(queue.remove());
        }
    }
}
