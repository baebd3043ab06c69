package dev.store.api.locks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.client.RetryTable;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A long-polling call for a lock, barrier or latch. It has no gRPC deadline, because the request carries the wait time.
 * If the member fails, or does not respond after the wait time, the call is retried on another member, which finds the
 * existing queue entry. Cancelling the call leaves it unknown whether that entry still exists.
 *
 * <p>A member withdraws the entry of a cancelled call, unless a newer call has taken it over. So when the connection is retired, the old
 * attempt stays open for a while beside the new one, and the caller keeps its place in the queue.
 */
final class LongPollCall<Q, R> extends CompletableFuture<R> {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(25), Duration.ofSeconds(1));
    /** How long the call keeps trying members after its wait time is over. */
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(5);
    /** How long after the wait time a member's response may arrive before the member counts as unresponsive. */
    private static final Duration RESPONSE_GRACE = Duration.ofMillis(1500);

    /** A member proposes a write within this time or not at all. */
    private static final Duration TAKEOVER = Duration.ofSeconds(10);

    private final Calls calls;
    private final MethodDescriptor<Q, R> method;
    private final LongFunction<Q> request;
    private final long waitEndsNanos;

    /** Whether a member has accepted the call. It sends nothing while the call waits, so only the time of an error shows that. */
    private volatile boolean established;

    /** The attempt in flight, or null. The thread that clears it decides what follows. */
    @GuardedBy("this")
    private @Nullable Attempt current;

    /** Cancels the timer that detects an unresponsive member. */
    @GuardedBy("this")
    private Runnable cancelTimeout = () -> {};

    @GuardedBy("this")
    private int attempts;

    /** The attempts on retired connections that are still open. */
    @GuardedBy("this")
    private final List<Attempt> replaced = new ArrayList<>();

    /**
     * How many earlier attempts have an unknown outcome. A slow member may still execute each, which takes the entry from the newer
     * attempt and fails that one with LOCK_LOST.
     */
    @GuardedBy("this")
    private int strays;

    /** The LOCK_LOST that was blamed on a stray attempt. It was real if the retry finds that the lease is gone. */
    private volatile @Nullable StoreException displacement;

    /**
     * Prepares the call.
     *
     * @param request builds the request for the remaining wait time, in ms
     */
    LongPollCall(Calls calls, MethodDescriptor<Q, R> method, long waitMs, LongFunction<Q> request) {
        this.calls = calls;
        this.method = method;
        this.request = request;
        this.waitEndsNanos = System.nanoTime() + waitMs * 1_000_000L;
    }

    LongPollCall<Q, R> start() {
        return startAfter(CompletableFuture.completedFuture(null));
    }

    /** Starts after another future completes. The call still times out if that never happens. */
    LongPollCall<Q, R> startAfter(CompletableFuture<Void> other) {
        scheduleTimeout(leftNanos() + RESPONSE_GRACE.toNanos());
        var _ = whenComplete((response, failure) -> end());
        var _ = other.whenComplete((done, failure) -> attempt());
        return this;
    }

    /** The number of attempts so far. */
    synchronized int attempts() {
        return attempts;
    }

    private long leftNanos() {
        return Math.max(0, waitEndsNanos - System.nanoTime());
    }

    private synchronized void scheduleTimeout(long nanos) {
        if (!isDone() && !calls.closed()) {
            cancelTimeout = calls.after(Duration.ofNanos(nanos), this::overdue);
        }
    }

    /** Handles an unresponsive member by retrying on another one, which also knows the state of the queue entry. */
    private void overdue() {
        if (isDone()) {
            return;
        }
        if (calls.closed() || !inTime()) {
            fail(new StoreException(
                    calls.closed() ? ErrorCode.CANCELED : ErrorCode.DEADLINE_EXCEEDED,
                    calls.closed()
                            ? "client: closed (expected: open)"
                            : "no member responded within " + FAILOVER_TIMEOUT.toSeconds()
                                    + " s after the end of the wait"));
            return;
        }
        Attempt hung = abandonCurrent();
        scheduleTimeout(RESPONSE_GRACE.toNanos());
        if (hung != null) {
            hung.leave();
            attempt();
        }
    }

    private void attempt() {
        Attempt attempt = new Attempt();
        synchronized (this) {
            if (isDone()) {
                return;
            }
            attempts++;
            current = attempt;
        }
        Calls.Stream<Q> opened = calls.stream(method, attempt);
        attempt.stream = opened;
        opened.send(request.apply(leftNanos() / 1_000_000L));
        opened.halfClose();
        if (!isWanted(attempt)) {
            opened.cancel();
        }
    }

    private synchronized boolean isWanted(Attempt attempt) {
        return current == attempt || replaced.contains(attempt);
    }

    private void replace(Attempt old) {
        synchronized (this) {
            if (current != old) {
                return;
            }
            abandonCurrent();
            replaced.add(old);
        }
        attempt();
        var _ = calls.after(TAKEOVER, () -> {
            synchronized (this) {
                replaced.remove(old);
            }
            old.cancel();
        });
    }

    /** Stops waiting for the attempt in flight, and returns it; null if there is none. */
    private synchronized @Nullable Attempt abandonCurrent() {
        Attempt taken = current;
        current = null;
        strays += taken == null ? 0 : 1;
        return taken;
    }

    private void end() {
        List<Attempt> open;
        synchronized (this) {
            cancelTimeout.run();
            open = new ArrayList<>(replaced);
            replaced.clear();
            if (current != null) {
                open.add(current);
                current = null;
            }
        }
        open.forEach(Attempt::cancel);
    }

    private final class Attempt implements Calls.StreamListener<R> {
        private volatile Calls.@Nullable Stream<Q> stream;
        private final long startNanos = System.nanoTime();
        private @Nullable R response;

        void cancel() {
            Calls.Stream<Q> open = stream;
            if (open != null) {
                open.cancel();
            }
        }

        void leave() {
            Calls.Stream<Q> open = stream;
            if (open != null) {
                open.leave();
            }
        }

        @Override
        public void onMessage(R message) {
            response = message;
        }

        @Override
        public void onRetired() {
            replace(this);
        }

        @Override
        public void onEnd(@Nullable StoreException error) {
            synchronized (LongPollCall.this) {
                if (current != this) {
                    return;
                }
                current = null;
                strays += error != null && error.code().outcome() == ErrorCode.Outcome.UNKNOWN ? 1 : 0;
            }
            if (System.nanoTime() - startNanos > RESPONSE_GRACE.toNanos()) {
                established = true;
            }
            R message = response;
            if (error == null && message != null) {
                calls.completions().execute(() -> complete(message));
            } else if (error != null && again(error)) {
                var _ = calls.after(BACKOFF.pause(attempts()), LongPollCall.this::attempt);
            } else {
                fail(error != null ? error : new StoreException(ErrorCode.INTERNAL, "response: none (expected: one)"));
            }
        }
    }

    private void fail(StoreException failure) {
        StoreException lost = displacement;
        StoreException cause = lost != null && failure.code() == ErrorCode.LEASE_NOT_FOUND ? lost : failure;
        calls.completions().execute(() -> completeExceptionally(cause));
    }

    private boolean again(StoreException error) {
        return (retries(error.code()) || isDisplaced(error)) && inTime() && !isDone() && !calls.closed();
    }

    private boolean retries(ErrorCode code) {
        RetryTable column = established ? RetryTable.WATCH : RetryTable.CALL;
        return column.retries(code) || (column.after(code) == RetryTable.Action.WAIT && !calls.hasFixedToken());
    }

    private synchronized boolean isDisplaced(StoreException error) {
        if (error.code() != ErrorCode.LOCK_LOST || strays == 0) {
            return false;
        }
        strays--;
        displacement = error;
        return true;
    }

    private boolean inTime() {
        return System.nanoTime() - waitEndsNanos < FAILOVER_TIMEOUT.toNanos();
    }
}
