package dev.store.jepsen.report;

import dev.store.jepsen.checker.LivenessChecker;
import dev.store.jepsen.history.History;
import dev.store.jepsen.history.OpType;
import dev.store.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The statistics of a run: throughput and latency per second, and its faults.
 *
 * @param ok the number of successful operations
 * @param failed the number of operations that definitely failed
 * @param unknown the number of operations with an unknown outcome
 * @param seconds the statistics of each second
 * @param strikes the injected faults
 * @param failovers the failover times after faults that hit the leader
 * @param longestOutage the longest gap between two successful probes, rounded to seconds. The workload's operations would overstate it,
 *     because its clients stop some time before its final reads.
 */
public record RunStatistics(
        long ok,
        long failed,
        long unknown,
        List<Second> seconds,
        List<InjectedFault> strikes,
        List<Failover> failovers,
        int longestOutage) {
    /** The operations in a history that record facts about the run, and are not client requests. */
    private static final Set<String> METADATA_OPERATIONS = Set.of(
            "run",
            "timeline",
            "journal",
            "watched",
            "compare-members",
            "subscription",
            "observation",
            "lease-gone",
            "compact",
            LivenessChecker.PROBE);

    private static final double NANOS = TimeUnit.SECONDS.toNanos(1);

    public RunStatistics {
        seconds = List.copyOf(seconds);
        strikes = List.copyOf(strikes);
        failovers = List.copyOf(failovers);
    }

    /**
     * The statistics of the operations that completed in one second.
     *
     * @param ok the number that succeeded
     * @param failed the number that definitely failed
     * @param unknown the number with an unknown outcome
     * @param medianMs the median latency of the successful operations
     * @param p99Ms their 99th percentile latency
     */
    public record Second(int ok, int failed, int unknown, double medianMs, double p99Ms) {}

    /**
     * One injected fault.
     *
     * @param name the name of the fault
     * @param fromSeconds when it began
     * @param untilSeconds when the cluster had recovered
     * @param silenceSeconds the longest outage (time without a successful operation) that overlaps the fault
     * @param bit whether there is evidence that the fault took effect
     */
    public record InjectedFault(
            String name, double fromSeconds, double untilSeconds, double silenceSeconds, boolean bit) {}

    /** Whether an operation is a client request, as opposed to a fault or a fact about the run. */
    public static boolean isTraffic(Operation call) {
        return !METADATA_OPERATIONS.contains(call.f()) && !call.f().startsWith("nemesis-");
    }

    /** Computes the statistics of a history. */
    public static RunStatistics of(History history) {
        List<Operation> calls = history.calls();
        double end = history.ops().isEmpty()
                ? 0
                : history.ops().get(history.ops().size() - 1).time() / NANOS;
        int size = (int) end + 1;
        List<List<Double>> latencies = new ArrayList<>();
        List<EnumMap<OpType, Integer>> counts = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            latencies.add(new ArrayList<>());
            counts.add(new EnumMap<>(OpType.class));
        }
        List<InjectedFault> strikes = new ArrayList<>();
        double[] responses = successTimes(calls, RunStatistics::isTraffic);
        EnumMap<OpType, Integer> totals = new EnumMap<>(OpType.class);
        for (Operation call : calls) {
            double until = call.end() == null ? end : call.end().time() / NANOS;
            if (call.f().startsWith("nemesis-")) {
                strikes.add(new InjectedFault(
                        call.f().substring("nemesis-".length()),
                        call.begin().time() / NANOS,
                        until,
                        longestGap(responses, call.begin().time() / NANOS, until),
                        call.outcome() == OpType.OK));
            } else if (isTraffic(call)) {
                counts.get((int) until).merge(call.outcome(), 1, Integer::sum);
                totals.merge(call.outcome(), 1, Integer::sum);
                if (call.outcome() == OpType.OK) {
                    latencies.get((int) until).add((until - call.begin().time() / NANOS) * 1_000);
                }
            }
        }
        List<Second> seconds = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            double[] sorted = latencies.get(i).stream()
                    .mapToDouble(Double::doubleValue)
                    .sorted()
                    .toArray();
            seconds.add(new Second(
                    counts.get(i).getOrDefault(OpType.OK, 0),
                    counts.get(i).getOrDefault(OpType.FAIL, 0),
                    counts.get(i).getOrDefault(OpType.INFO, 0),
                    quantile(sorted, 0.5),
                    quantile(sorted, 0.99)));
        }
        return new RunStatistics(
                totals.getOrDefault(OpType.OK, 0),
                totals.getOrDefault(OpType.FAIL, 0),
                totals.getOrDefault(OpType.INFO, 0),
                seconds,
                strikes,
                Failover.of(calls),
                longestProbeGap(calls, end));
    }

    private static int longestProbeGap(List<Operation> calls, double end) {
        double[] probes = successTimes(calls, call -> call.f().equals(LivenessChecker.PROBE));
        return (int) Math.round(longestGap(probes, 0, end));
    }

    private static double[] successTimes(List<Operation> calls, Predicate<Operation> counts) {
        return calls.stream()
                .filter(call -> counts.test(call) && call.outcome() == OpType.OK && call.end() != null)
                .mapToDouble(call -> call.end() == null ? 0 : call.end().time() / NANOS)
                .sorted()
                .toArray();
    }

    private static double longestGap(double[] responses, double from, double until) {
        double longest = 0;
        for (int i = 1; i < responses.length; i++) {
            if (responses[i] >= from && responses[i - 1] <= until) {
                longest = Math.max(longest, responses[i] - responses[i - 1]);
            }
        }
        return longest;
    }

    /** The quantile of sorted values, or 0 if there are none. */
    static double quantile(double[] sorted, double part) {
        return sorted.length == 0 ? 0 : sorted[(int) Math.min(sorted.length - 1, Math.ceil(sorted.length * part) - 1)];
    }

    /** The number of faults that took effect. */
    public long effectiveFaults() {
        return strikes.stream().filter(InjectedFault::bit).count();
    }
}
