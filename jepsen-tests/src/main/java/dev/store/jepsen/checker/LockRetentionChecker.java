package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that live clients hold a lock exclusively, and do not lose it while the cluster accepts every client's writes.
 *
 * <p>A successful {@code lock} has the field {@code token}. {@code verify} returns whether a token still holds the
 * lock. {@code lost-lock} records that a token's owner was notified of a loss. {@code add} is an ordinary write.
 */
public final class LockRetentionChecker {
    /**
     * The shortest outage that excuses the loss of a lease, which has a TTL of ten seconds and is renewed every third
     * of it.
     */
    private static final long OUTAGE = Duration.ofSeconds(5).toNanos();

    private static final long LEASE = Duration.ofSeconds(12).toNanos();

    private LockRetentionChecker() {}

    /** Checks the lock operations in a history, which all use the same lock. */
    public static Verdict check(List<Operation> calls) {
        Restores restores = Restores.of(calls);
        List<String> problems = new ArrayList<>();
        List<Operation> grants = acknowledged(calls, "lock");
        for (Operation look : acknowledged(calls, "verify")) {
            if (Boolean.TRUE.equals(look.result())) {
                grants.stream()
                        .filter(grant -> grant.number("token") > HistoryValues.number(look.argument()))
                        .filter(grant -> grant.endIndex() < look.begin().index())
                        .filter(grant -> !restores.within(
                                grant.begin().time(), look.begin().time()))
                        .findFirst()
                        .ifPresent(grant -> problems.add("two clients hold a lock: " + look + " after " + grant));
            }
        }
        List<Operation> writes = acknowledged(calls, "add");
        for (Operation loss : acknowledged(calls, "lost-lock")) {
            long notifiedAt = loss.begin().time();
            if (!restores.within(notifiedAt - LEASE, notifiedAt)
                    && !anyFailed(calls, notifiedAt - LEASE, notifiedAt)
                    && longestOutage(writes, notifiedAt - LEASE, notifiedAt) < OUTAGE) {
                problems.add("a live owner lost its lock although writes kept succeeding: " + loss);
            }
        }
        return Verdict.of("living-owners", problems);
    }

    private static List<Operation> acknowledged(List<Operation> calls, String f) {
        return calls.stream()
                .filter(call -> call.f().equals(f) && call.outcome() == OpType.OK)
                .toList();
    }

    /**
     * Whether any write failed in this interval. A client whose write timed out may have failed to renew its lease too.
     */
    private static boolean anyFailed(List<Operation> calls, long from, long until) {
        return calls.stream()
                .filter(call -> call.f().equals("add") && call.outcome() != OpType.OK)
                .anyMatch(write -> write.begin().time() < until
                        && (write.end() == null || write.end().time() > from));
    }

    private static long longestOutage(List<Operation> writes, long from, long until) {
        long[] times = writes.stream()
                .filter(write -> write.end() != null)
                .mapToLong(write -> write.end().time())
                .filter(time -> time > from && time < until)
                .sorted()
                .toArray();
        long longest = 0;
        long last = from;
        for (long time : times) {
            longest = Math.max(longest, time - last);
            last = time;
        }
        return Math.max(longest, until - last);
    }
}
