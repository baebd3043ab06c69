package dev.store.jepsen.report;

import java.util.List;
import java.util.Map;

/**
 * The saved result of a run, {@code outcome.json}. Reports and summaries use it to avoid reading histories again.
 *
 * @param workload the name of the workload
 * @param fault the name of the fault group
 * @param command the arguments that repeat the run
 * @param build the fingerprint of the product build, or empty if it was not recorded
 * @param status the overall verdict
 * @param verdicts the number of checker verdicts
 * @param undecided the number of checkers that could not decide
 * @param seconds the total duration
 * @param parts the duration of each phase, in milliseconds
 * @param reasons why the run is not valid
 * @param faults the fault log
 * @param figures rates and latencies
 */
public record RunRecord(
        String workload,
        String fault,
        String command,
        String build,
        String status,
        int verdicts,
        int undecided,
        long seconds,
        Map<String, Long> parts,
        List<String> reasons,
        List<String> faults,
        RunStatistics figures) {
    /** The file name in the run's directory. */
    public static final String FILE = "outcome.json";

    /** The status of a run in which all guarantees held. */
    public static final String VALID = "VALID";
    /** The status of a run in which a guarantee was violated. */
    public static final String VIOLATION = "VIOLATION";
    /** The status of an inconclusive run. */
    public static final String INVALID = "INVALID_RUN";

    public RunRecord {
        build = build == null ? "" : build;
        reasons = List.copyOf(reasons);
        faults = List.copyOf(faults);
    }

    /** Whether the run is conclusive. The operations and faults of inconclusive runs are not counted in totals. */
    public boolean isConclusive() {
        return !status.equals(INVALID);
    }
}
