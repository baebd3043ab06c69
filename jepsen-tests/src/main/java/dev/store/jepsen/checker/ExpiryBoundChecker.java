package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks the upper bound on expiry: a lease expires at most two TTLs after its last renewal or the last election, plus the time to
 * commit the expiry. It reads the operations of {@link LeaseChecker}, whose key must be the key that is attached to the lease.
 *
 * <p>The checker assumes nothing about the faults or the speed of the machine. It takes each part of the bound from the history:
 *
 * <ul>
 *   <li>A renewal happened no later than its response. A keepalive with an unknown outcome may arrive at any later time, for example
 *       from a paused member, so its lease is not checked.
 *   <li>An election happened no later than the first probe that the leader of that term acknowledged itself.
 *   <li>The time to commit is the time that the same leader needs for {@link #WRITES_TO_COMMIT} further probes. It grows with a slow
 *       disk or a busy machine, and does not pass while no write commits.
 *   <li>The expiry is the revision that deleted the key. It must precede the revision of the last of those probes, so neither a stale
 *       read nor a slow client can make an expiry look late.
 * </ul>
 */
public final class ExpiryBoundChecker {
    /** The field of a probe's completion that has the Raft term. It is present only if the leader itself responded. */
    public static final String LEADER_TERM = "leader-term";

    /** A node's probes are sequential and 300 ms apart, so this many take about three seconds on an idle machine. */
    static final int WRITES_TO_COMMIT = 10;

    private static final String NAME = "expiry bound";

    /** A probe that a leader acknowledged. */
    private record Write(long term, long sentNanos, long acknowledgedNanos, long revision) {}

    /** A lease whose last renewal happened no later than {@code renewedNanos}. */
    private record Lease(String key, long ttlNanos, long renewedNanos) {}

    /** The writes of each term, in order. */
    private final NavigableMap<Long, List<Write>> terms = new TreeMap<>();

    /** The revision that deleted each key, or {@code Long.MAX_VALUE} if the key remained. */
    private final Map<String, Long> deletions = new HashMap<>();

    private long lastProbedRevision;

    private ExpiryBoundChecker(List<Operation> calls, Timeline timeline) {
        for (Operation call : calls) {
            long term = call.number(LEADER_TERM);
            if (term >= 0 && call.result() instanceof Long revision) {
                terms.computeIfAbsent(term, _ -> new ArrayList<>())
                        .add(new Write(term, call.begin().time(), end(call), revision));
                lastProbedRevision = Math.max(lastProbedRevision, revision);
            }
        }
        for (Change change : timeline.changes()) {
            deletions.put(change.key(), change.value() == null ? change.revision() : Long.MAX_VALUE);
        }
    }

    /** Checks a history without a restore. The verdict counts the checked leases, and is unknown if it had to skip all. */
    public static Verdict check(List<Operation> calls, Timeline timeline) {
        Map<String, List<Operation>> renewals = new LinkedHashMap<>();
        for (Operation call : calls) {
            if (call.f().equals("lease-grant") || call.f().equals("lease-keepalive")) {
                renewals.computeIfAbsent(call.key(), key -> new ArrayList<>()).add(call);
            }
        }
        return new ExpiryBoundChecker(calls, timeline).checkLeases(renewals);
    }

    private Verdict checkLeases(Map<String, List<Operation>> renewals) {
        List<String> problems = new ArrayList<>();
        int attached = 0;
        int checked = 0;
        int acrossElection = 0;
        for (Map.Entry<String, List<Operation>> entry : renewals.entrySet()) {
            Long deleted = deletions.get(entry.getKey());
            if (deleted == null) {
                continue; // The key was never attached.
            }
            attached++;
            Lease lease = lease(entry.getKey(), entry.getValue()).orElse(null);
            if (lease == null) {
                continue;
            }
            Optional<Write> outlived = limit(lease).filter(write -> write.revision < deleted);
            outlived.ifPresent(write -> problems.add(describe(lease, write)));
            // Nothing is known about the time of an expiry after the last probe.
            if (outlived.isPresent() || deleted < lastProbedRevision) {
                checked++;
                acrossElection += sawElection(lease, deleted) ? 1 : 0;
            }
        }
        String coverage =
                "checked " + checked + " of " + attached + " leases, " + acrossElection + " of them across an election";
        Verdict.Status status = problems.isEmpty() ? Verdict.Status.VALID : Verdict.Status.INVALID;
        boolean undecided = checked == 0 && !renewals.isEmpty();
        return new Verdict(NAME, undecided ? Verdict.Status.UNKNOWN : status, problems, coverage);
    }

    /** The lease with this grant and these keepalives. Empty if the history does not limit the time of its last renewal. */
    private static Optional<Lease> lease(String key, List<Operation> renewals) {
        if (renewals.stream().anyMatch(call -> call.outcome() == OpType.INFO)
                || !(renewals.get(0).result() instanceof Long ttlMs)) {
            return Optional.empty();
        }
        long renewedNanos =
                renewals.stream().mapToLong(ExpiryBoundChecker::end).max().orElseThrow();
        return Optional.of(new Lease(key, TimeUnit.MILLISECONDS.toNanos(ttlMs), renewedNanos));
    }

    /** The first write that the expiry must precede. Empty if no leader stayed in office for long enough. */
    private Optional<Write> limit(Lease lease) {
        for (List<Write> writes : terms.values()) {
            long boundNanos = Math.max(lease.renewedNanos, writes.get(0).acknowledgedNanos) + 2 * lease.ttlNanos;
            Optional<Write> limit = writes.stream()
                    .filter(write -> write.sentNanos > boundNanos)
                    .skip(WRITES_TO_COMMIT - 1)
                    .findFirst();
            if (limit.isPresent()) {
                return limit;
            }
        }
        return Optional.empty();
    }

    /** Whether a new leader acknowledged its first write between the last renewal and the expiry. */
    private boolean sawElection(Lease lease, long deleted) {
        return terms.values().stream()
                .skip(1)
                .map(writes -> writes.get(0))
                .anyMatch(first -> first.acknowledgedNanos > lease.renewedNanos && first.revision < deleted);
    }

    private static String describe(Lease lease, Write write) {
        return String.format(
                Locale.ROOT,
                "lease %s with a TTL of %.1f s still existed %.1f s after its last renewal, at revision %d in term %d"
                        + " (expected: an expiry within two TTLs of that renewal or the election, and %d further writes)",
                lease.key,
                lease.ttlNanos / 1e9,
                (write.sentNanos - lease.renewedNanos) / 1e9,
                write.revision,
                write.term,
                WRITES_TO_COMMIT);
    }

    private static long end(Operation call) {
        return call.end() == null ? Long.MAX_VALUE : call.end().time();
    }
}
