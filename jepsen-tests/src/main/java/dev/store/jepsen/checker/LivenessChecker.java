package dev.store.jepsen.checker;

import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Checks that writes succeed within {@link #BOUND} while a healthy majority can communicate.
 *
 * <p>Probes write through every node all the time, so the time between two acknowledgements is an outage of the whole cluster. A fault that
 * may leave no healthy majority suspends the check, and the bound starts again when that fault ends.
 */
public final class LivenessChecker {
    /** The longest allowed time without an acknowledged write. */
    public static final Duration BOUND = Duration.ofSeconds(15);

    /** The operation of the probes. */
    public static final String PROBE = "probe";

    /** The field of a fault's invocation that says whether a healthy majority remains. */
    public static final String HEALTHY_MAJORITY = "healthy-majority";

    /** An interval, in nanoseconds of the history, that does not count as an outage. */
    private record Covered(long from, long until) {}

    private LivenessChecker() {}

    /** Checks a history. Returns empty if it has no probes. */
    public static Optional<Verdict> check(List<Operation> calls) {
        List<Operation> probes = calls.stream()
                .filter(call -> call.f().equals(PROBE) && call.end() != null)
                .toList();
        if (probes.isEmpty()) {
            return Optional.empty();
        }
        List<Operation> faults = calls.stream()
                .filter(call -> call.begin().extra().containsKey(HEALTHY_MAJORITY))
                .toList();
        List<String> problems = new ArrayList<>();
        long since =
                probes.stream().mapToLong(probe -> probe.begin().time()).min().orElseThrow();
        for (Covered next : covered(probes, faults)) {
            if (next.from - since > BOUND.toNanos()) {
                problems.add(describe(since, next.from, faults));
            }
            since = Math.max(since, next.until);
        }
        return Optional.of(Verdict.of("liveness", problems));
    }

    /** The acknowledgements, the faults without a healthy majority, and the time after the last probe, ordered by their start. */
    private static List<Covered> covered(List<Operation> probes, List<Operation> faults) {
        List<Covered> covered = new ArrayList<>();
        probes.stream()
                .filter(probe -> probe.outcome() == OpType.OK)
                .forEach(probe -> covered.add(new Covered(end(probe), end(probe))));
        faults.stream()
                .filter(fault -> Boolean.FALSE.equals(fault.begin().extra().get(HEALTHY_MAJORITY)))
                .forEach(fault -> covered.add(new Covered(fault.begin().time(), end(fault))));
        covered.add(new Covered(
                probes.stream().mapToLong(LivenessChecker::end).max().orElseThrow(), Long.MAX_VALUE));
        covered.sort(Comparator.comparingLong(Covered::from));
        return covered;
    }

    private static String describe(long from, long until, List<Operation> faults) {
        List<String> active = faults.stream()
                .filter(fault -> fault.begin().time() < until && end(fault) > from)
                .map(Operation::f)
                .toList();
        return String.format(
                Locale.ROOT,
                "no write succeeded for %.1f s from second %.1f (expected: at most %d s); faults: %s",
                (until - from) / 1e9,
                from / 1e9,
                BOUND.toSeconds(),
                active);
    }

    private static long end(Operation call) {
        return call.end() == null ? Long.MAX_VALUE : call.end().time();
    }
}
