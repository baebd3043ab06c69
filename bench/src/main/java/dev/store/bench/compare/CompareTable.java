package dev.store.bench.compare;

import dev.store.bench.stats.MarkdownTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Renders the results of a comparison as Markdown tables that are also readable in a terminal. */
final class CompareTable {
    private static final List<Metric> WORKLOAD_METRICS = List.of(
            Metric.PER_SECOND,
            Metric.SERVER_CPU,
            Metric.CLIENT_CPU,
            Metric.P50,
            Metric.P99,
            Metric.P999,
            Metric.HAND_OVER_P50,
            Metric.HAND_OVER_P99,
            Metric.DISK,
            Metric.RESIDENT,
            Metric.OTHERS);
    /** The metrics that get a column with the factor relative to the base system. */
    private static final List<Metric> COMPARED = List.of(Metric.PER_SECOND, Metric.SERVER_CPU, Metric.P50, Metric.P99);

    private final Results results;

    CompareTable(Results results) {
        this.results = results;
    }

    /** Returns both tables, followed by the failures. */
    String text() {
        StringBuilder text = new StringBuilder();
        List<List<String>> loads = loads();
        if (loads.size() > 1) {
            text.append(MarkdownTable.of(loads));
        }
        List<List<String>> events = events();
        if (events.size() > 1) {
            text.append(text.isEmpty() ? "" : "\n").append(MarkdownTable.of(events));
        }
        for (Results.Failure failure : results.failures()) {
            text.append("\nblock ")
                    .append(failure.block())
                    .append(", ")
                    .append(failure.peer().label())
                    .append(", ")
                    .append(failure.what())
                    .append(": ")
                    .append(failure.message())
                    .append('\n');
        }
        return text.toString();
    }

    /** Returns the rows of the sustained workloads, starting with the header. */
    List<List<String>> loads() {
        List<List<String>> rows = new ArrayList<>();
        List<String> head = new ArrayList<>(List.of("workload", "load", "system"));
        for (Metric metric : WORKLOAD_METRICS) {
            head.add(metric.title());
            if (COMPARED.contains(metric)) {
                head.add("vs. " + results.setup().base().label());
            }
        }
        rows.add(head);
        for (Results.Line line : results.lines()) {
            if (line.phase() != Phase.ONCE) {
                for (SystemUnderTest system : results.setup().peers()) {
                    row(line, system, WORKLOAD_METRICS).ifPresent(rows::add);
                }
            }
        }
        return rows;
    }

    /** Returns the rows of the one-time events, starting with the header. */
    List<List<String>> events() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "event",
                "system",
                "median",
                "least",
                "most",
                "unit",
                "vs. " + results.setup().base().label()));
        for (Results.Line line : results.lines()) {
            if (line.phase() == Phase.ONCE) {
                for (SystemUnderTest system : results.setup().peers()) {
                    for (Metric metric : List.of(Metric.MILLIS, Metric.RESIDENT)) {
                        event(line, system, metric).ifPresent(rows::add);
                    }
                }
            }
        }
        return rows;
    }

    private Optional<List<String>> row(Results.Line line, SystemUnderTest system, List<Metric> metrics) {
        if (results.isUnsupported(system, line.job())) {
            List<String> row =
                    new ArrayList<>(List.of(line.job().label(), line.phase().title(), system.label(), "no equivalent"));
            int width = 3 + metrics.size() + COMPARED.size();
            while (row.size() < width) {
                row.add("");
            }
            return Optional.of(row);
        }
        if (results.spread(line, system, Metric.PER_SECOND).isEmpty()) {
            return Optional.empty();
        }
        List<String> row =
                new ArrayList<>(List.of(line.job().label(), line.phase().title(), system.label()));
        for (Metric metric : metrics) {
            row.add(results.spread(line, system, metric)
                    .map(spread -> MedianRange.shorten(spread.median()))
                    .orElse(""));
            if (COMPARED.contains(metric)) {
                row.add(factor(line, system, metric));
            }
        }
        return Optional.of(row);
    }

    private Optional<List<String>> event(Results.Line line, SystemUnderTest system, Metric metric) {
        return results.spread(line, system, metric)
                .map(spread -> List.of(
                        line.job().label(),
                        system.label(),
                        MedianRange.shorten(spread.median()),
                        MedianRange.shorten(spread.min()),
                        MedianRange.shorten(spread.max()),
                        metric.title(),
                        factor(line, system, metric)));
    }

    private String factor(Results.Line line, SystemUnderTest system, Metric metric) {
        return system == results.setup().base()
                ? ""
                : results.ratio(line, system, metric).map(MedianRange::asFactor).orElse("");
    }
}
