package dev.store.raft.consensus.proposal;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.WriteTraceListener;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import dev.store.raft.v1.TraceContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A log entry in flight, with the futures that wait for its results. The leader's apply thread finds it in Ratis'
 * transaction context, so the leader never parses an entry that it has just built.
 */
public final class PendingBatch {
    /**
     * Waking another thread costs more than completing this many futures, which only queue a response on an event loop.
     */
    private static final int FEW = 4;

    /**
     * A command that waits to be proposed, or waits for its result.
     *
     * @param trace the span that it belongs to; null if it is not traced
     */
    record Waiting(
            Command command,
            int bytes,
            long queuedAt,
            CompletableFuture<CommandResult> result,
            @Nullable TraceContext trace) {}

    private final LogBatch batch;
    private final List<Waiting> waiting;
    private final Executor replies;
    private final Consumer<PendingBatch> whenDone;
    private final AtomicBoolean done = new AtomicBoolean();
    private final long submittedAt = System.nanoTime();
    private volatile boolean appended;
    private volatile long committedAt;

    PendingBatch(LogBatch batch, List<Waiting> waiting, Executor replies, Consumer<PendingBatch> whenDone) {
        this.batch = batch;
        this.waiting = waiting;
        this.replies = replies;
        this.whenDone = whenDone;
    }

    public LogBatch batch() {
        return batch;
    }

    /** The number of commands in the entry. */
    int commands() {
        return waiting.size();
    }

    long ageNanos() {
        return System.nanoTime() - submittedAt;
    }

    /** Marks that the entry is being appended to the leader's log. From now on, a failure has an unknown outcome. */
    public void appending() {
        appended = true;
    }

    /** Marks that the entry is committed and is being applied on this member. */
    public void applying() {
        committedAt = System.nanoTime();
    }

    /** Reports the timings of the traced commands. Reports nothing for an entry that was never applied. */
    void reportTimings(WriteTraceListener observer) {
        if (committedAt == 0) {
            return;
        }
        long now = System.nanoTime();
        for (Waiting one : waiting) {
            if (one.trace() != null) {
                observer.applied(
                        one.trace(), new WriteTraceListener.Steps(one.queuedAt(), submittedAt, committedAt, now));
            }
        }
    }

    /**
     * Completes the futures after the entry was applied on this member. Called on the apply thread; a large batch is
     * completed on another thread.
     */
    public void applied(List<CommandResult> results) {
        if (results.size() != waiting.size()) {
            failed("the entry was already applied");
            return;
        }
        if (done.compareAndSet(false, true)) {
            whenDone.accept(this);
            if (results.size() <= FEW) {
                complete(results);
            } else {
                replies.execute(() -> complete(results));
            }
        }
    }

    private void complete(List<CommandResult> results) {
        for (int i = 0; i < results.size(); i++) {
            waiting.get(i).result().complete(results.get(i));
        }
    }

    /** Fails the futures because Ratis has abandoned the entry. Does nothing if the entry was applied. */
    public void failed(String reason) {
        fail(reason, appended);
    }

    /**
     * Fails the futures with an unknown outcome after a timeout. Ratis may still append the entry later: the process
     * may have been paused before the append, and a submitted request cannot be withdrawn.
     */
    void expired(String reason) {
        fail(reason, true);
    }

    private void fail(String reason, boolean mayBeApplied) {
        if (done.compareAndSet(false, true)) {
            whenDone.accept(this);
            StoreException error = mayBeApplied
                    ? new StoreException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "outcome unknown: " + reason + " after the write was proposed; it may still take effect")
                    : new StoreException(ErrorCode.NO_LEADER, "no leader: " + reason + "; nothing was proposed");
            replies.execute(() -> waiting.forEach(w -> w.result().completeExceptionally(error)));
        }
    }
}
