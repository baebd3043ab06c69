package dev.store.raft.consensus.read;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read barrier for linearizable reads on this member. It asks the leader for a read index, in one call for all
 * waiting readers, and then waits until that index is applied.
 *
 * <p>A reader never shares a call that was sent before it arrived. The index from such a call may be older than a write
 * that was acknowledged before the reader arrived. So a reader that arrives while a call is in flight waits for the
 * next call. Readers share a call but not its transient failure: each reader retries with the next call until its own
 * timeout expires.
 */
public final class LinearizableReads {
    /** The pause between attempts while there is no leader. */
    private static final long PAUSE_MS = 25;

    /**
     * After this long without a response, the next call is sent without waiting for this one, because a new leader may
     * respond to it.
     */
    public static final Duration OVERTAKEN_AFTER = Duration.ofMillis(250);

    /** How often the readers' timeouts are checked while a call is pending. */
    private static final long CHECK_INTERVAL_MS = 50;

    /** Each call that supersedes another gets twice the time, up to this multiple of the first. */
    private static final int MAX_TIMEOUT_FACTOR = 4;

    private final Supplier<CompletableFuture<Long>> readIndex;
    private final AppliedIndex applied;
    private final ScheduledExecutorService timer;
    private final Executor detached;
    private final long overtakenAfterMs;

    private final Object lock = new Object();
    /** The readers that wait for a call that is not sent yet. */
    private List<Reader> waiting = new ArrayList<>();
    /** The call that the waiting readers are queued behind: it is in flight, or in its pause after a failure. */
    private @Nullable Round current;

    private record Reader(long deadline, CompletableFuture<Void> fresh) {}

    /** One call to the leader, with the readers that share it. */
    private static final class Round {
        final List<Reader> readers;
        final long overtakenAfterMs;
        final long sentAt = System.nanoTime();
        volatile @Nullable ScheduledFuture<?> timeoutCheck;
        /** The read index, once the leader has returned it. */
        volatile long index = -1;
        /** Whether a thread has already taken the next step after this round. Guarded by the lock. */
        boolean settled;

        Round(List<Reader> readers, long overtakenAfterMs) {
            this.readers = readers;
            this.overtakenAfterMs = overtakenAfterMs;
        }
    }

    /**
     * @param readIndex asks the leader once, and reports failures through the future
     * @param detached runs the readers' next steps; see {@link dev.store.raft.MemberClients#runDetached}
     * @param overtakenAfter how long to wait for a call before sending another one
     */
    public LinearizableReads(
            Supplier<CompletableFuture<Long>> readIndex,
            AppliedIndex applied,
            ScheduledExecutorService timer,
            Executor detached,
            Duration overtakenAfter) {
        this.readIndex = readIndex;
        this.applied = applied;
        this.timer = timer;
        this.detached = detached;
        this.overtakenAfterMs = overtakenAfter.toMillis();
    }

    /** Completes when this member has applied every write that was acknowledged before this call. */
    public CompletableFuture<Void> await(Duration timeout) {
        Reader reader = new Reader(System.nanoTime() + timeout.toNanos(), new CompletableFuture<>());
        Round next;
        synchronized (lock) {
            waiting.add(reader);
            if (current != null) {
                return reader.fresh;
            }
            next = begin(overtakenAfterMs);
        }
        send(next);
        return reader.fresh;
    }

    /** Moves all waiting readers into a new round. The caller holds the lock. */
    private Round begin(long timeoutMs) {
        Round round = new Round(waiting, timeoutMs);
        waiting = new ArrayList<>();
        current = round;
        return round;
    }

    private void send(Round round) {
        CompletableFuture<Long> response = readIndex.get();
        if (!response.isDone()) {
            watch(round);
        }
        var _ = response.whenComplete((index, failure) -> detached.execute(() -> {
            cancelTimeoutCheck(round);
            if (failure == null) {
                succeeded(round, index);
            } else {
                failed(round, GrpcErrors.fromGrpc(failure));
            }
        }));
    }

    private void succeeded(Round round, long index) {
        // Send the next call first, so that it is in flight while these readers are served.
        if (settle(round)) {
            next(round, overtakenAfterMs);
        }
        long now = System.nanoTime();
        long longest = round.readers.stream()
                .mapToLong(reader -> reader.deadline - now)
                .max()
                .orElse(0);
        CompletableFuture<Void> reached = applied.awaitIndex(index, Duration.ofNanos(Math.max(1_000_000, longest)));
        if (!reached.isDone()) {
            round.index = index;
            watch(round);
        }
        var _ = reached.whenComplete((done, failure) -> {
            cancelTimeoutCheck(round);
            round.readers.forEach(reader -> {
                if (failure == null) {
                    reader.fresh.complete(null);
                } else {
                    reader.fresh.completeExceptionally(failure);
                }
            });
        });
    }

    private void watch(Round round) {
        if (!timer.isShutdown()) {
            round.timeoutCheck = timer.schedule(
                    () -> checkTimeouts(round),
                    Math.min(CHECK_INTERVAL_MS, round.overtakenAfterMs),
                    TimeUnit.MILLISECONDS);
        }
    }

    private static void cancelTimeoutCheck(Round round) {
        ScheduledFuture<?> timeoutCheck = round.timeoutCheck;
        if (timeoutCheck != null) {
            timeoutCheck.cancel(false);
        }
    }

    /** Fails the readers whose own timeouts have expired, and supersedes a slow call. */
    private void checkTimeouts(Round round) {
        long now = System.nanoTime();
        List<Reader> late = new ArrayList<>();
        boolean settled;
        synchronized (lock) {
            settled = round.settled;
            if (!settled) {
                // The readers of the next call are also delayed by this one.
                takeLate(waiting, now, late);
            }
        }
        round.readers.stream().filter(reader -> now - reader.deadline >= 0).forEach(late::add);
        if (!late.isEmpty()) {
            StoreException error = round.index < 0
                    ? noResponse()
                    : new StoreException(
                            ErrorCode.NOT_READY,
                            "applied index: " + applied.index() + " (expected: at least " + round.index
                                    + "); this member is catching up");
            late.forEach(reader -> reader.fresh.completeExceptionally(error));
        }
        if (!settled && now - round.sentAt >= TimeUnit.MILLISECONDS.toNanos(round.overtakenAfterMs)) {
            overtake(round);
        } else if (!round.readers.stream().allMatch(reader -> reader.fresh.isDone())) {
            watch(round);
        }
    }

    private static void takeLate(List<Reader> readers, long now, List<Reader> late) {
        readers.removeIf(reader -> {
            boolean isLate = now - reader.deadline >= 0;
            if (isLate) {
                late.add(reader);
            }
            return isLate;
        });
    }

    private static StoreException noResponse() {
        return new StoreException(ErrorCode.NO_LEADER, "no leader: the leader did not respond in time");
    }

    private void failed(Round round, StoreException error) {
        if (!settle(round)) {
            return;
        }
        boolean passing = error.code() == ErrorCode.NO_LEADER || error.code() == ErrorCode.UNREACHABLE;
        if (passing && !timer.isShutdown()) {
            requeue(round, error);
            // The round stays current during the pause, so that no call is sent meanwhile while there is no leader.
            var _ = timer.schedule(() -> next(round, overtakenAfterMs), PAUSE_MS, TimeUnit.MILLISECONDS);
        } else {
            next(round, overtakenAfterMs);
            round.readers.forEach(reader -> reader.fresh.completeExceptionally(error));
        }
    }

    /**
     * Supersedes a call that the leader has not responded to. Its readers also join the next call, and the first
     * response counts.
     */
    private void overtake(Round round) {
        if (settle(round)) {
            requeue(round, noResponse());
            next(round, Math.min(2 * round.overtakenAfterMs, MAX_TIMEOUT_FACTOR * overtakenAfterMs));
        }
    }

    /** Returns true for the one thread that must take the next step after this round. */
    private boolean settle(Round round) {
        synchronized (lock) {
            boolean first = !round.settled;
            round.settled = true;
            return first;
        }
    }

    /** Queues a round's readers for another call, and fails those whose timeout is about to expire. */
    private void requeue(Round round, StoreException error) {
        long soon = System.nanoTime() + PAUSE_MS * 1_000_000;
        StoreException reported = error.code() == ErrorCode.UNREACHABLE
                ? new StoreException(ErrorCode.NO_LEADER, "the leader cannot be reached: " + error.getMessage())
                : error;
        List<Reader> late = new ArrayList<>();
        synchronized (lock) {
            for (Reader reader : round.readers) {
                (soon - reader.deadline >= 0 ? late : waiting).add(reader);
            }
        }
        late.forEach(reader -> reader.fresh.completeExceptionally(reported));
    }

    /** Sends the next call after a settled round, if any reader is waiting. */
    private void next(Round round, long timeoutMs) {
        Round next;
        synchronized (lock) {
            if (current != round) {
                return;
            }
            if (waiting.isEmpty()) {
                current = null;
                return;
            }
            next = begin(timeoutMs);
        }
        send(next);
    }
}
