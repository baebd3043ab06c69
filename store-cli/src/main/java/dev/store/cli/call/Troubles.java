package dev.store.cli.call;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records the failed attempts of one call, and decides whether to retry and which error to report. */
final class Troubles {
    private static final long RESERVE_MILLIS = 1_000;

    private final Method.Effect effect;
    private final int members;
    private final long timeoutMillis;
    /** Members that forward to the same leader report the same reason, which is shown once. */
    private final Set<String> reasons = new LinkedHashSet<>();

    private int noted;
    private int unreachable;
    private @Nullable StoreException last;
    /** The last error from a reachable member, which is more useful than the fact that other members are down. */
    private @Nullable StoreException telling;

    private @Nullable StoreException unknown;

    Troubles(Method.Effect effect, int members, long timeoutMillis) {
        this.effect = effect;
        this.members = members;
        this.timeoutMillis = timeoutMillis;
    }

    /** Records a failure, and returns whether the call may be retried. */
    boolean mayGoOn(StoreException e) {
        last = e;
        boolean leavesDoubt = effect != Method.Effect.READ && e.code().outcome() == ErrorCode.Outcome.UNKNOWN;
        if (leavesDoubt) {
            unknown = e;
        }
        if (e.code() == ErrorCode.UNREACHABLE) {
            unreachable++;
        } else if (telling == null || e.code() != ErrorCode.DEADLINE_EXCEEDED) {
            // The last attempt may have only milliseconds left. Its timeout must not hide an earlier error response.
            telling = e;
        }
        if (noted < members || (leavesDoubt && effect == Method.Effect.WRITE)) {
            reasons.add(String.valueOf(e.getMessage()));
            noted++;
        }
        return e.code().retryable() && !(leavesDoubt && effect == Method.Effect.WRITE);
    }

    /**
     * Whether enough time is left for another attempt. A write that cannot be repeated is not sent again just before the
     * deadline: the attempt would time out, and turn a definite refusal into an unknown outcome.
     */
    boolean hasTimeFor(long leftMillis, long slowestAttemptMillis) {
        if (effect != Method.Effect.WRITE || telling == null) {
            return leftMillis > 0;
        }
        return leftMillis > Math.max(Math.min(RESERVE_MILLIS, timeoutMillis / 2), 2 * slowestAttemptMillis);
    }

    private String words() {
        return String.join("; ", reasons);
    }

    /** Returns whether all attempts found their member unreachable, in which case waiting would not help. */
    boolean nobodyThere(int attempts) {
        return unreachable == attempts;
    }

    /** Returns the error to report for a failure that is not retried. */
    StoreException finalWord(StoreException e) {
        // A response about the operation itself is definite, even if it is the stored result of an earlier attempt.
        return effect != Method.Effect.READ && e.code().outcome() == ErrorCode.Outcome.UNKNOWN ? doubt() : e;
    }

    /** Returns the error to report after the last attempt. */
    StoreException summary() {
        if (unknown != null) {
            return doubt();
        }
        StoreException e = telling != null ? telling : last;
        if (e == null) {
            return new StoreException(ErrorCode.DEADLINE_EXCEEDED, "no response within " + timeoutMillis + " ms");
        }
        if (e.code() == ErrorCode.UNREACHABLE) {
            return new StoreException(ErrorCode.UNREACHABLE, "no member can be reached: " + words(), e.details(), null);
        }
        return new StoreException(e.code(), words(), e.details(), null);
    }

    private StoreException doubt() {
        return new StoreException(ErrorCode.OUTCOME_UNKNOWN, words());
    }
}
