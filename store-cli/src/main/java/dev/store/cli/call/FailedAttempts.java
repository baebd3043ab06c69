package dev.store.cli.call;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records the failed attempts of one call, and decides whether to retry and which error to report. */
final class FailedAttempts {
    private static final long RESERVE_MILLIS = 1_000;

    private final Effect effect;
    private final int members;
    private final long timeoutMillis;
    /** Members that forward to the same leader report the same reason, which is shown once. */
    private final Set<String> reasons = new LinkedHashSet<>();

    private int recorded;
    private int unreachable;
    private @Nullable StoreException last;
    /** The last error from a reachable member, which is more useful than the fact that other members are down. */
    private @Nullable StoreException lastFromReachableMember;

    private @Nullable StoreException unknown;

    /** The time that was left when the first attempt with an unknown outcome began, or else when the newest attempt began. */
    private long leftAtAttemptMillis;

    FailedAttempts(Effect effect, int members, long timeoutMillis) {
        this.effect = effect;
        this.members = members;
        this.timeoutMillis = timeoutMillis;
    }

    /** Records a failure, and returns whether the call may be retried. */
    boolean recordAndMayRetry(StoreException e) {
        last = e;
        boolean mayHaveApplied = effect != Effect.READ && e.code().outcome() == ErrorCode.Outcome.UNKNOWN;
        if (mayHaveApplied) {
            unknown = e;
        }
        if (e.code() == ErrorCode.UNREACHABLE) {
            unreachable++;
        } else if (lastFromReachableMember == null || e.code() != ErrorCode.DEADLINE_EXCEEDED) {
            // The last attempt may have only milliseconds left. Its timeout must not hide an earlier error response.
            lastFromReachableMember = e;
        }
        if (recorded < members || (mayHaveApplied && effect == Effect.WRITE)) {
            reasons.add(String.valueOf(e.getMessage()));
            recorded++;
        }
        return e.code().retryable() && !(mayHaveApplied && effect == Effect.WRITE);
    }

    /**
     * Returns how much of the call's remaining time the next attempt may use. The cluster deduplicates a write only for a limited
     * time, so the retries of one that may have been applied end well before that, however long the timeout is.
     */
    long beginAttempt(long leftMillis) {
        if (unknown == null) {
            leftAtAttemptMillis = leftMillis;
            return leftMillis;
        }
        return Math.min(leftMillis, Limits.OPERATION_MEMORY.toMillis() / 2 - (leftAtAttemptMillis - leftMillis));
    }

    /**
     * Whether enough time is left for another attempt. A write that cannot be repeated is not sent again just before the
     * deadline: the attempt would time out, and turn a definite refusal into an unknown outcome.
     */
    boolean hasTimeFor(long leftMillis, long slowestAttemptMillis) {
        if (effect != Effect.WRITE || lastFromReachableMember == null) {
            return leftMillis > 0;
        }
        return leftMillis > Math.max(Math.min(RESERVE_MILLIS, timeoutMillis / 2), 2 * slowestAttemptMillis);
    }

    boolean mayHaveApplied() {
        return unknown != null;
    }

    private String joinedReasons() {
        return String.join("; ", reasons);
    }

    /** Returns whether all attempts found their member unreachable, in which case waiting would not help. */
    boolean allUnreachable(int attempts) {
        return unreachable == attempts;
    }

    /** Returns the error to report for a failure that is not retried. */
    StoreException terminalError(StoreException e) {
        if (unknown != null && (e.code() == ErrorCode.UNAUTHENTICATED || e.code() == ErrorCode.PERMISSION_DENIED)) {
            reasons.add(String.valueOf(e.getMessage()));
            return outcomeUnknown(); // The refusal says nothing about the earlier attempt.
        }
        // A response about the operation itself is definite, even if it is the stored result of an earlier attempt.
        return effect != Effect.READ && e.code().outcome() == ErrorCode.Outcome.UNKNOWN ? outcomeUnknown() : e;
    }

    /** Returns the error to report after the last attempt. */
    StoreException summary() {
        if (unknown != null) {
            return outcomeUnknown();
        }
        StoreException e = lastFromReachableMember != null ? lastFromReachableMember : last;
        if (e == null) {
            return new StoreException(ErrorCode.DEADLINE_EXCEEDED, "no response within " + timeoutMillis + " ms");
        }
        if (e.code() == ErrorCode.UNREACHABLE) {
            return new StoreException(
                    ErrorCode.UNREACHABLE, "no member can be reached: " + joinedReasons(), e.details(), null);
        }
        return new StoreException(e.code(), joinedReasons(), e.details(), null);
    }

    private StoreException outcomeUnknown() {
        return new StoreException(ErrorCode.OUTCOME_UNKNOWN, joinedReasons());
    }
}
