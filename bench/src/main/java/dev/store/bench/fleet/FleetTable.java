package dev.store.bench.fleet;

import dev.store.bench.compare.MedianRange;
import dev.store.bench.stats.MarkdownTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The results of all runs, with a column for each size of the fleet and a value for each system. */
public final class FleetTable {
    private record Run(FleetSystem system, int size, Map<Row, Double> results) {}

    private final List<Run> runs = new ArrayList<>();

    FleetTable() {}

    void add(FleetSystem system, int size, Map<Row, Double> results) {
        runs.add(new Run(system, size, results));
    }

    /** Whether Store finished every phase in time, kept all healthy instances, and answered every status request. */
    public boolean isClean() {
        return runs.stream()
                .filter(run -> run.system != FleetSystem.ETCD)
                .flatMap(run -> run.results.entrySet().stream())
                .noneMatch(result -> result.getValue() == Row.TIMED_OUT
                        || (result.getKey().kind == Row.Kind.FAILURES && result.getValue() > 0));
    }

    /** Formats the table. */
    public String markdown() {
        List<FleetSystem> systems =
                runs.stream().map(Run::system).distinct().sorted().toList();
        List<Integer> sizes = runs.stream().map(Run::size).distinct().sorted().toList();
        boolean compared = systems.size() > 1 && systems.contains(FleetSystem.ETCD);
        List<String> header =
                new ArrayList<>(List.of(join(systems, FleetSystem::toString) + (compared ? " (factor)" : "")));
        sizes.forEach(size -> header.add(String.format(Locale.ROOT, "%,d applications", size)));
        if (sizes.size() > 1) {
            header.add("growth");
        }
        List<List<String>> lines = new ArrayList<>(List.of(header));
        for (Row row : runs.stream()
                .flatMap(run -> run.results.keySet().stream())
                .distinct()
                .sorted()
                .toList()) {
            List<String> line = new ArrayList<>(List.of(row.label));
            for (int size : sizes) {
                String cell = join(
                        systems,
                        system -> value(row, system, size).map(row::format).orElse("-"));
                if (compared && (row.kind == Row.Kind.COST || row.kind == Row.Kind.GROWING)) {
                    cell += " ("
                            + join(
                                    systems.subList(0, systems.size() - 1),
                                    system -> factor(value(row, system, size), value(row, FleetSystem.ETCD, size)))
                            + ")";
                }
                line.add(cell);
            }
            if (sizes.size() > 1) {
                line.add(
                        row.kind != Row.Kind.GROWING
                                ? ""
                                : join(
                                        systems,
                                        system -> factor(
                                                value(row, system, sizes.get(sizes.size() - 1)),
                                                value(row, system, sizes.get(0)))));
            }
            lines.add(line);
        }
        return MarkdownTable.of(lines);
    }

    private Optional<Double> value(Row row, FleetSystem system, int size) {
        List<Double> values = runs.stream()
                .filter(run -> run.system == system && run.size == size)
                .flatMap(run -> Stream.ofNullable(run.results.get(row)))
                .toList();
        if (values.isEmpty()) {
            return Optional.empty();
        }
        MedianRange range = MedianRange.of(values);
        return Optional.of(
                row.kind == Row.Kind.FAILURES || range.max() == Row.TIMED_OUT ? range.max() : range.median());
    }

    private static String factor(Optional<Double> value, Optional<Double> base) {
        double factor = value.orElse(0.0) / base.orElse(0.0);
        return Double.isFinite(factor) && factor > 0 ? MedianRange.shorten(factor) : "-";
    }

    private static String join(List<FleetSystem> systems, Function<FleetSystem, String> text) {
        return systems.stream().map(text).collect(Collectors.joining(" / "));
    }
}
