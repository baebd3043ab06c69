package dev.store.bench.interfaces;

import dev.store.bench.stats.MarkdownTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of one API, with the worst ratio first, or without a peer the worst growth.
 *
 * @param targets the names of Store and its peer, if it has one
 */
record ResultTable(String api, List<String> targets, List<Row> rows) {
    /** Each list has one result for each target. */
    record Row(String name, List<Driver.Result> cold, List<Driver.Result> usual, List<Driver.Result> large) {
        double worstRatio() {
            return Math.min(speedup(usual), speedup(large));
        }

        /** By how much more Store's time grows than its response. */
        double growth() {
            Driver.Result before = usual.getFirst();
            Driver.Result after = large.getFirst();
            return before.perSecond() / after.perSecond() / Math.max(1, after.bytes() / Math.max(1, before.bytes()));
        }
    }

    private static double speedup(List<Driver.Result> results) {
        return results.getFirst().perSecond() / results.getLast().perSecond();
    }

    String render() {
        if (rows.isEmpty()) {
            return api + ": no results\n";
        }
        List<Row> sorted = rows.stream()
                .sorted(Comparator.comparingDouble(Row::worstRatio).thenComparingDouble(row -> -row.growth()))
                .toList();
        boolean compared = targets.size() > 1;
        List<List<String>> cells = new ArrayList<>();
        List<String> head = new ArrayList<>(List.of(api, String.join(" / ", targets) + ", per second", "10 times"));
        head.addAll(compared ? List.of("ratio, cold", "usual", "10 times") : List.of("cold"));
        head.addAll(List.of("CPU µs", "growth"));
        cells.add(head);
        sorted.forEach(row -> cells.add(cells(row, compared)));
        Row growing = Collections.max(rows, Comparator.comparingDouble(Row::growth));
        Row worst = sorted.getFirst();
        return (compared ? "worst ratio: " + worst.name + ", " + ratio(worst.worstRatio()) + "; " : "")
                + "worst growth: " + growing.name + ", " + ratio(growing.growth()) + "\n\n" + MarkdownTable.of(cells);
    }

    private static List<String> cells(Row row, boolean compared) {
        List<String> cells = new ArrayList<>(List.of(
                row.name, each(row.usual, Driver.Result::perSecond), each(row.large, Driver.Result::perSecond)));
        if (compared) {
            Stream.of(row.cold, row.usual, row.large).forEach(results -> cells.add(ratio(speedup(results))));
        } else {
            cells.add(each(row.cold, Driver.Result::perSecond));
        }
        cells.addAll(List.of(each(row.usual, Driver.Result::cpuMicros), ratio(row.growth())));
        return cells;
    }

    private static String ratio(double value) {
        return String.format(Locale.ROOT, value < 0.1 ? "%.3f" : value < 10 ? "%.2f" : "%.0f", value);
    }

    private static String each(List<Driver.Result> results, ToDoubleFunction<Driver.Result> value) {
        return results.stream()
                .mapToDouble(value)
                .mapToObj(number -> String.format(Locale.ROOT, number < 10 ? "%.1f" : "%,.0f", number))
                .collect(Collectors.joining(" / "));
    }
}
