package dev.store.jepsen.run;

import dev.store.jepsen.checker.Verdict;
import dev.store.jepsen.report.RunRecord;
import dev.store.jepsen.report.RunStatistics;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The result of a run.
 *
 * @param spec the run's parameters
 * @param build the fingerprint of the product build under test
 * @param status the overall verdict
 * @param reasons why the run is not valid
 * @param verdicts the verdicts of all checkers
 * @param faults the fault log
 * @param statistics rates and latencies
 * @param seconds the total duration
 * @param phaseMillis the duration of each phase, in milliseconds
 */
public record RunResult(
        RunSpec spec,
        String build,
        Status status,
        List<String> reasons,
        List<Verdict> verdicts,
        List<String> faults,
        RunStatistics statistics,
        long seconds,
        Map<String, Long> phaseMillis) {
    public RunResult {
        reasons = List.copyOf(reasons);
        verdicts = List.copyOf(verdicts);
        faults = List.copyOf(faults);
    }

    /** The overall verdict on a run. */
    public enum Status {
        /** All guarantees held, the faults took effect, and enough operations succeeded. */
        VALID(0),
        /** A guarantee was violated. */
        VIOLATION(1),
        /** Inconclusive: a fault had no effect, too few operations succeeded, or a checker could not decide. */
        INVALID_RUN(3);

        private final int exitCode;

        Status(int exitCode) {
            this.exitCode = exitCode;
        }

        /** Combines the statuses of several runs. A violation takes precedence, and an empty list is inconclusive. */
        public static Status of(Collection<Status> runs) {
            if (runs.contains(VIOLATION)) {
                return VIOLATION;
            }
            return runs.isEmpty() || runs.contains(INVALID_RUN) ? INVALID_RUN : VALID;
        }

        /** The exit code of {@code bin/jepsen} for this status. */
        public int exitCode() {
            return exitCode;
        }
    }

    /** The form that is saved next to the history. */
    public RunRecord toRecord() {
        return new RunRecord(
                spec.workload().cliName(),
                spec.faults().cliName(),
                spec.toString(),
                build,
                status.name(),
                verdicts.size(),
                (int) verdicts.stream()
                        .filter(verdict -> verdict.status() == Verdict.Status.UNKNOWN)
                        .count(),
                seconds,
                phaseMillis,
                reasons,
                faults,
                statistics);
    }

    /** A one-line summary, followed by the reasons if the run is not valid. */
    public String summary() {
        return String.format(
                "%-9s x %-11s %-11s %6d operations, %5d unknown, %2d faults, longest outage %d s, %d s total%s",
                spec.workload().cliName(),
                spec.faults().cliName(),
                status,
                statistics.ok(),
                statistics.unknown(),
                statistics.effectiveFaults(),
                statistics.longestOutage(),
                seconds,
                reasons.isEmpty() ? "" : "\n  " + String.join("\n  ", reasons));
    }
}
