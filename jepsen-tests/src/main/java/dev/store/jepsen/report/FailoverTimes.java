package dev.store.jepsen.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Statistics of the failover times after one kind of fault.
 *
 * @param fault the name of the fault
 * @param count the number of measured failovers
 * @param without the number of faults after which no write was acknowledged; these are excluded from the times
 * @param medianSeconds the median
 * @param p99Seconds the 99th percentile
 * @param maxSeconds the maximum
 */
public record FailoverTimes(
        String fault, int count, int without, double medianSeconds, double p99Seconds, double maxSeconds) {
    /** Computes the statistics for each fault, from the conclusive runs. */
    static List<FailoverTimes> of(List<RunRecord> runs) {
        List<FailoverTimes> rows = new ArrayList<>();
        for (String fault : Failover.FAULTS) {
            List<Failover> all = runs.stream()
                    .filter(RunRecord::isConclusive)
                    .flatMap(run -> run.figures().failovers().stream())
                    .filter(failover -> failover.fault().equals(fault))
                    .toList();
            double[] sorted = all.stream()
                    .map(Failover::seconds)
                    .filter(Objects::nonNull)
                    .mapToDouble(Double::doubleValue)
                    .sorted()
                    .toArray();
            if (!all.isEmpty()) {
                rows.add(new FailoverTimes(
                        fault,
                        sorted.length,
                        all.size() - sorted.length,
                        RunStatistics.quantile(sorted, 0.5),
                        RunStatistics.quantile(sorted, 0.99),
                        RunStatistics.quantile(sorted, 1)));
            }
        }
        return rows;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s: median %.2f s, p99 %.2f s, max %.2f s of %d%s",
                fault,
                medianSeconds,
                p99Seconds,
                maxSeconds,
                count,
                without == 0 ? "" : ", faults with no later write: " + without);
    }
}
