package dev.store.jepsen.report;

import dev.store.jepsen.nemesis.Recovery;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The totals of many runs, {@code summary.json}. Operations and faults are counted for conclusive runs only.
 *
 * @param histories the number of runs
 * @param violations the number of runs that violated a guarantee
 * @param invalid the number of inconclusive runs
 * @param undecided the number of inconclusive runs in which a checker could not decide
 * @param repeated the number of earlier inconclusive runs that were repeated
 * @param answered the number of successful operations
 * @param refused the number of operations that definitely failed
 * @param unknown the number of operations with an unknown outcome
 * @param bites the number of faults that took effect
 * @param faults the same number for each fault
 * @param longestSilenceSeconds the longest outage (time without a successful probe)
 * @param rows the totals for each workload and fault group
 * @param builds the number of runs of each product build
 * @param failovers the failover times for each fault
 * @param recoveries how nodes recovered from corrupted files, for each fault
 */
public record Summary(
        int histories,
        int violations,
        int invalid,
        int undecided,
        int repeated,
        long answered,
        long refused,
        long unknown,
        long bites,
        Map<String, Long> faults,
        int longestSilenceSeconds,
        List<Row> rows,
        Map<String, Long> builds,
        List<FailoverTimes> failovers,
        Map<String, Map<Recovery, Long>> recoveries) {
    /** The key in {@code recoveries} for corruption that a node detected only after the fault was over. */
    private static final String LATER = "noticed later";

    /**
     * The totals of the runs of one workload under one fault group.
     *
     * @param workload the name of the workload
     * @param fault the name of the fault group
     * @param runs the number of runs
     * @param answered the number of successful operations
     * @param unknown the number of operations with an unknown outcome
     * @param bites the number of faults that took effect
     * @param longestSilenceSeconds the longest outage
     * @param verdict the worst status among the runs
     */
    public record Row(
            String workload,
            String fault,
            int runs,
            long answered,
            long unknown,
            long bites,
            int longestSilenceSeconds,
            String verdict) {}

    /**
     * Summarizes runs.
     *
     * @param repeated the number of earlier inconclusive runs that were repeated
     */
    public static Summary of(List<RunRecord> runs, int repeated) {
        List<RunRecord> judged = runs.stream().filter(RunRecord::isConclusive).toList();
        Map<String, Long> faults = new TreeMap<>();
        Map<String, Map<Recovery, Long>> recoveries = new TreeMap<>();
        for (RunRecord run : judged) {
            run.figures().strikes().stream()
                    .filter(RunStatistics.InjectedFault::bit)
                    .forEach(strike -> faults.merge(strike.name(), 1L, Long::sum));
            run.faults().forEach(line -> count(line, recoveries));
        }
        return new Summary(
                runs.size(),
                with(runs, RunRecord.VIOLATION),
                with(runs, RunRecord.INVALID),
                (int) runs.stream()
                        .filter(run -> !run.isConclusive() && run.undecided() > 0)
                        .count(),
                repeated,
                judged.stream().mapToLong(run -> run.figures().ok()).sum(),
                judged.stream().mapToLong(run -> run.figures().failed()).sum(),
                judged.stream().mapToLong(run -> run.figures().unknown()).sum(),
                judged.stream()
                        .mapToLong(run -> run.figures().effectiveFaults())
                        .sum(),
                faults,
                longestSilence(judged),
                rows(runs),
                runs.stream().collect(Collectors.groupingBy(RunRecord::build, TreeMap::new, Collectors.counting())),
                FailoverTimes.of(runs),
                recoveries);
    }

    /** The totals as a few lines of text. */
    public String totals() {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "%,d histories: %,d successful operations, %,d failed, %,d with unknown outcome; %,d"
                        + " effective faults; longest outage %d s%n%d violations, %d invalid runs (%d of them"
                        + " undecided), %d repeated",
                histories,
                answered,
                refused,
                unknown,
                bites,
                longestSilenceSeconds,
                violations,
                invalid,
                undecided,
                repeated));
        if (builds.size() > 1) {
            text.append("\nruns by build: ").append(builds);
        }
        failovers.forEach(times -> text.append("\nfailover after ").append(times));
        recoveries.forEach((fault, ways) ->
                text.append("\nrecovery after ").append(fault).append(": ").append(ways));
        return text.toString();
    }

    private static int with(List<RunRecord> runs, String status) {
        return (int) runs.stream().filter(run -> run.status().equals(status)).count();
    }

    private static int longestSilence(List<RunRecord> runs) {
        return runs.stream()
                .mapToInt(run -> run.figures().longestOutage())
                .max()
                .orElse(0);
    }

    private static List<Row> rows(List<RunRecord> runs) {
        Map<String, List<RunRecord>> byPair = new LinkedHashMap<>();
        for (RunRecord run : runs) {
            byPair.computeIfAbsent(run.workload() + " " + run.fault(), pair -> new ArrayList<>())
                    .add(run);
        }
        List<Row> rows = new ArrayList<>();
        for (List<RunRecord> some : byPair.values()) {
            RunRecord first = some.get(0);
            List<RunRecord> judged =
                    some.stream().filter(RunRecord::isConclusive).toList();
            rows.add(new Row(
                    first.workload(),
                    first.fault(),
                    some.size(),
                    judged.stream().mapToLong(run -> run.figures().ok()).sum(),
                    judged.stream().mapToLong(run -> run.figures().unknown()).sum(),
                    judged.stream()
                            .mapToLong(run -> run.figures().effectiveFaults())
                            .sum(),
                    longestSilence(judged),
                    worst(some)));
        }
        return rows;
    }

    private static String worst(List<RunRecord> runs) {
        if (with(runs, RunRecord.VIOLATION) > 0) {
            return RunRecord.VIOLATION;
        }
        return with(runs, RunRecord.INVALID) > 0 ? RunRecord.INVALID : RunRecord.VALID;
    }

    /** A line starts with "flip-bytes: " for a fault, or with "n1 had shut itself down: " for a delayed effect. */
    private static void count(String line, Map<String, Map<Recovery, Long>> recoveries) {
        Recovery.in(line).ifPresent(recovery -> {
            String before = line.substring(0, Math.max(0, line.indexOf(':')));
            String fault = before.contains(" ") ? LATER : before;
            recoveries
                    .computeIfAbsent(fault, name -> new EnumMap<>(Recovery.class))
                    .merge(recovery, 1L, Long::sum);
        });
    }
}
