package dev.store.raft.consensus.leadership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberCalls;
import dev.store.raft.consensus.datadir.RaftIds;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries calls across leader changes, until a leader responds or the caller's timeout expires.
 *
 * <p>A call that was certainly not received or not proposed is retried, so that callers hardly notice a leader change.
 * A call also does not keep waiting for a hung leader whose connection stays open. As soon as this member learns of a
 * new leader, the call is sent there too if that is safe. Otherwise it fails with an unknown outcome.
 */
final class LeaderCalls {
    private static final Duration PAUSE = Duration.ofMillis(25);

    /** How often the current leader is checked while calls are in flight. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /**
     * A leader that has merely stepped down still responds to pending calls. After this long without a response, it is
     * considered hung.
     */
    private static final Duration STEP_DOWN_GRACE = Duration.ofMillis(500);

    private final Supplier<@Nullable Target> leader;
    private final ScheduledExecutorService timer;
    /** The calls that are waiting for a remote member. */
    private final Set<Call<?>> remoteCalls = ConcurrentHashMap.newKeySet();
    /** Whether a leader check is scheduled. */
    private final AtomicBoolean watched = new AtomicBoolean();

    /**
     * The member that receives a call.
     *
     * @param name its Raft id
     * @param local whether it is this member, which notices by itself when it loses leadership
     */
    record Target(String name, MemberCalls calls, boolean local) {}

    /**
     * @param leader supplies the known leader, or null
     */
    LeaderCalls(Supplier<@Nullable Target> leader, ScheduledExecutorService timer) {
        this.leader = leader;
        this.timer = timer;
    }

    /**
     * Makes a call on the leader.
     *
     * @param timeout how long to wait for a leader; the call itself may take longer
     */
    <T> CompletableFuture<T> call(
            Duration timeout, RetrySafety repeat, Function<MemberCalls, CompletableFuture<T>> request) {
        Call<T> call = new Call<>(System.nanoTime() + timeout.toNanos(), repeat, request);
        call.attempt();
        return call.result;
    }

    private void watch(Call<?> call) {
        remoteCalls.add(call);
        scheduleLeaderCheck();
    }

    private void scheduleLeaderCheck() {
        if (!watched.get() && !timer.isShutdown() && watched.compareAndSet(false, true)) {
            var _ = timer.schedule(this::checkLeader, CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Checks whether the leader has changed since the pending calls were sent. */
    private void checkLeader() {
        watched.set(false);
        if (remoteCalls.isEmpty()) {
            return;
        }
        scheduleLeaderCheck();
        Target now = leader.get();
        if (now != null) {
            remoteCalls.forEach(call -> call.onLeader(now.name()));
        }
    }

    /** One attempt of a call on one leader. */
    private static final class Attempt {
        final Target target;
        /** When a different leader was first seen, from {@link System#nanoTime}. Used only by the checking thread. */
        long overtakenAt;

        boolean overtaken;

        Attempt(Target target) {
            this.target = target;
        }
    }

    private final class Call<T> {
        private final long deadline;
        private final RetrySafety repeat;
        private final Function<MemberCalls, CompletableFuture<T>> request;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        /** The attempt whose failure decides the next step. The thread that clears this reference takes that step. */
        private final AtomicReference<@Nullable Attempt> current = new AtomicReference<>();
        /** Whether an abandoned attempt may have applied the write. */
        private volatile boolean maybeDone;

        Call(long deadline, RetrySafety repeat, Function<MemberCalls, CompletableFuture<T>> request) {
            this.deadline = deadline;
            this.repeat = repeat;
            this.request = request;
        }

        void attempt() {
            Target target = leader.get();
            if (target == null) {
                retry(new StoreException(ErrorCode.NO_LEADER, "no leader is known; nothing was proposed"));
                return;
            }
            Attempt attempt = new Attempt(target);
            current.set(attempt);
            CompletableFuture<T> response;
            try {
                response = request.apply(target.calls());
            } catch (RuntimeException e) {
                fail(GrpcErrors.fromGrpc(e));
                return;
            }
            if (!target.local() && !response.isDone()) {
                watch(this);
            }
            var _ = response.whenComplete((value, failure) -> {
                if (failure == null) {
                    // A response is valid even if the call was meanwhile sent to another leader.
                    remoteCalls.remove(this);
                    result.complete(value);
                } else if (current.compareAndSet(attempt, null)) {
                    remoteCalls.remove(this);
                    failed(attempt, GrpcErrors.fromGrpc(failure));
                }
            });
        }

        /** Reacts to the current leader while this call is waiting. */
        void onLeader(String leaderNow) {
            Attempt attempt = current.get();
            if (attempt == null || attempt.target.name().equals(leaderNow)) {
                return;
            }
            if (repeat == RetrySafety.AWAITED || (repeat == RetrySafety.UNSAFE && !graceExpired(attempt))) {
                return;
            }
            if (current.compareAndSet(attempt, null)) {
                remoteCalls.remove(this);
                if (repeat == RetrySafety.UNSAFE) {
                    result.completeExceptionally(new StoreException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "outcome unknown: member \"" + RaftIds.name(attempt.target.name())
                                    + "\" received the request as the leader and has not responded; \""
                                    + RaftIds.name(leaderNow)
                                    + "\" is the leader now"));
                } else {
                    maybeDone |= repeat == RetrySafety.DEDUPLICATED;
                    attempt();
                }
            }
        }

        private boolean graceExpired(Attempt attempt) {
            long now = System.nanoTime();
            if (!attempt.overtaken) {
                attempt.overtaken = true;
                attempt.overtakenAt = now;
            }
            return now - attempt.overtakenAt >= STEP_DOWN_GRACE.toNanos();
        }

        private void failed(Attempt attempt, StoreException error) {
            boolean lost = error.code() == ErrorCode.OUTCOME_UNKNOWN
                    && (repeat == RetrySafety.IDEMPOTENT || repeat == RetrySafety.DEDUPLICATED)
                    // A partitioned leader will not soon learn of a new one, but its clients may.
                    && !attempt.target.local();
            if (lost) {
                maybeDone |= repeat == RetrySafety.DEDUPLICATED;
            }
            if (lost || error.code() == ErrorCode.NO_LEADER || error.code() == ErrorCode.UNREACHABLE) {
                retry(error);
            } else {
                fail(error);
            }
        }

        private void retry(StoreException error) {
            if (System.nanoTime() + PAUSE.toNanos() >= deadline || timer.isShutdown()) {
                fail(
                        error.code() == ErrorCode.UNREACHABLE
                                ? new StoreException(
                                        ErrorCode.NO_LEADER, "the leader cannot be reached: " + error.getMessage())
                                : error);
            } else if (!result.isDone()) {
                var _ = timer.schedule(this::attempt, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        private void fail(StoreException error) {
            boolean inconclusive = error.code() == ErrorCode.NO_LEADER
                    || error.code() == ErrorCode.OVERLOADED
                    || error.code() == ErrorCode.NOT_READY;
            result.completeExceptionally(
                    maybeDone && inconclusive
                            ? new StoreException(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "outcome unknown: a previous leader received the request and did not"
                                            + " respond; the retry failed with: "
                                            + error.getMessage())
                            : error);
        }
    }
}
