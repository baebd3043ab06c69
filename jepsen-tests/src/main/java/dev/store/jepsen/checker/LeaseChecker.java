package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks that leases never expire early, and that they expire eventually.
 *
 * <p>All operations have the lease as their key. {@code lease-grant} and {@code lease-keepalive} return the TTL in ms,
 * or 0 if the lease does not exist. {@code lease-revoke} revokes the lease. {@code lease-gone} completes when a client
 * observes that the lease no longer exists.
 *
 * <p>All times come from the one process that recorded the history, so they are comparable. A member starts the TTL
 * after the request was sent, so a lease must not expire before the send time plus the TTL.
 */
public final class LeaseChecker {
    /** Outages of the cluster up to this length do not excuse a late expiry. */
    private static final long MIN_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Duration lateness;

    /**
     * Creates a checker that lets a lease expire this much later than it is due, because the TTL restarts after a
     * leader change. Outages of the cluster extend the allowance, since no lease expires during them.
     */
    public LeaseChecker(Duration lateness) {
        this.lateness = lateness;
    }

    /** Checks the lease operations in a history. */
    public Verdict check(List<Operation> calls) {
        Map<String, List<Operation>> leases = new LinkedHashMap<>();
        for (Operation call : calls) {
            if (call.f().startsWith("lease-")) {
                leases.computeIfAbsent(call.key(), key -> new ArrayList<>()).add(call);
            }
        }
        long[] successTimes = calls.stream()
                .filter(call -> call.outcome() == OpType.OK && call.end() != null)
                .mapToLong(LeaseChecker::end)
                .sorted()
                .toArray();
        List<String> problems = new ArrayList<>();
        leases.forEach((lease, events) -> checkLease(lease, events, successTimes, problems));
        return Verdict.of("lease", problems);
    }

    private void checkLease(String lease, List<Operation> events, long[] successTimes, List<String> problems) {
        long notBefore = Long.MIN_VALUE;
        long lastSignOfLife = 0;
        long ttlNanos = 0;
        for (Operation call : events) {
            if (renews(call)) {
                long ttl = TimeUnit.MILLISECONDS.toNanos(acknowledged(call));
                notBefore = Math.max(notBefore, call.begin().time() + ttl);
                ttlNanos = Math.max(ttlNanos, ttl);
            }
            if (call.f().equals("lease-grant") || call.f().equals("lease-keepalive")) {
                lastSignOfLife = Math.max(lastSignOfLife, end(call));
            }
        }
        if (notBefore == Long.MIN_VALUE) {
            return; // No client ever got an acknowledgement for this lease.
        }
        Operation gone = events.stream()
                .filter(call -> call.f().equals("lease-gone") && call.outcome() == OpType.OK)
                .findFirst()
                .orElse(null);
        if (gone == null || gone.end() == null) {
            problems.add("lease " + lease + " was never seen to expire");
            return;
        }
        long seen = gone.end().time();
        boolean revoked = events.stream()
                .anyMatch(call -> call.f().equals("lease-revoke")
                        && call.outcome() != OpType.FAIL
                        && call.begin().index() < gone.end().index());
        if (!revoked && seen < notBefore) {
            problems.add("lease " + lease + " expired " + ms(notBefore - seen) + " ms early: " + gone);
        }
        for (Operation call : events) {
            if (renews(call) && call.begin().index() > gone.end().index()) {
                problems.add("lease " + lease + " was renewed after it had expired: " + call);
            }
        }
        long late =
                seen - lastSignOfLife - ttlNanos - lateness.toNanos() - outageNanos(successTimes, lastSignOfLife, seen);
        if (late > 0) {
            problems.add("lease " + lease + " expired " + ms(late) + " ms later than its time to live + " + lateness);
        }
    }

    /** The total length of the outages (periods without a successful operation) between two times. */
    private static long outageNanos(long[] successTimes, long from, long to) {
        long sum = 0;
        for (int i = 1; i < successTimes.length; i++) {
            long silence = Math.min(successTimes[i], to) - Math.max(successTimes[i - 1], from);
            if (silence > MIN_OUTAGE_NANOS) {
                sum += silence;
            }
        }
        return sum;
    }

    private static boolean renews(Operation call) {
        return acknowledged(call) > 0;
    }

    /** The TTL in ms that a grant or keepalive acknowledged, or 0 if it acknowledged none. */
    private static long acknowledged(Operation call) {
        boolean renewal = call.f().equals("lease-grant") || call.f().equals("lease-keepalive");
        return renewal && call.outcome() == OpType.OK && call.result() instanceof Long ttl ? ttl : 0;
    }

    private static long end(Operation call) {
        return call.end() == null ? call.begin().time() : call.end().time();
    }

    private static long ms(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
