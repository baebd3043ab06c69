package dev.store.bench.compare;

import dev.store.bench.stats.MarkdownTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The table that {@code bench summary} prints. It shows the median result of each system, and its ratio to the first
 * system. Each ratio is computed from results of the same repetition.
 */
final class SummaryTable {
    private final List<SystemUnderTest> peers;
    private final Map<String, Map<SystemUnderTest, List<Double>>> rows = new LinkedHashMap<>();

    SummaryTable(List<SystemUnderTest> peers) {
        this.peers = peers;
    }

    /** Adds a result. The n-th results of all systems in a row are compared with each other. */
    void add(String row, SystemUnderTest system, double value) {
        rows.computeIfAbsent(row, _ -> new EnumMap<>(SystemUnderTest.class))
                .computeIfAbsent(system, _ -> new ArrayList<>())
                .add(value);
    }

    String markdown() {
        List<String> head = new ArrayList<>(List.of("workload"));
        peers.forEach(system -> head.add(system.label()));
        peers.stream()
                .skip(1)
                .forEach(
                        system -> head.add(system.label() + " / " + peers.get(0).label()));
        List<List<String>> cells = new ArrayList<>(List.of(head));
        rows.forEach((row, values) -> cells.add(cells(row, values)));
        return MarkdownTable.of(cells);
    }

    private List<String> cells(String row, Map<SystemUnderTest, List<Double>> values) {
        List<String> cells = new ArrayList<>(List.of(row));
        List<List<Double>> columns = peers.stream()
                .map(system -> values.getOrDefault(system, List.of()))
                .toList();
        columns.forEach(
                column -> cells.add(MedianRange.shorten(MedianRange.of(column).median())));
        List<Double> base = columns.get(0);
        for (List<Double> column : columns.subList(1, columns.size())) {
            List<Double> factors = IntStream.range(0, base.size())
                    .mapToObj(i -> column.get(i) / base.get(i))
                    .toList();
            // A count may be zero, and then has no factor.
            cells.add(
                    factors.stream().allMatch(Double::isFinite)
                            ? MedianRange.of(factors).asFactor()
                            : "");
        }
        return cells;
    }
}
