package dev.store.bench.soak;

import dev.store.bench.stats.MarkdownTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** All series of a run. Each sample is appended to a CSV file at once, so an interrupted run keeps its samples. */
final class Samples {
    private static final List<String> COLORS = List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7");

    private final Path file;
    private final Map<String, Map<String, Series>> metrics = new LinkedHashMap<>();

    Samples(Path file) throws IOException {
        this.file = Files.writeString(file, "minute,metric,source,value\n");
    }

    void add(double minute, String metric, String source, double value) throws IOException {
        metrics.computeIfAbsent(metric, first -> new LinkedHashMap<>())
                .computeIfAbsent(source, first -> new Series(new ArrayList<>()))
                .points()
                .add(new Series.Point(minute, value));
        Files.writeString(
                file,
                String.join(",", number(minute), metric, source, number(value)) + "\n",
                StandardOpenOption.APPEND);
    }

    /** Returns a table with the growth of each series that has two samples since a minute. */
    String growthSince(double minute) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("metric", "source", "first", "last", "highest", "growth per hour"));
        metrics.forEach((metric, sources) -> sources.forEach((source, all) -> {
            Series series = all.since(minute);
            if (series.points().size() > 1) {
                rows.add(List.of(
                        metric,
                        source,
                        number(series.points().get(0).value()),
                        number(series.last().value()),
                        number(series.highest()),
                        number(series.growthPerHour())));
            }
        }));
        return MarkdownTable.of(rows);
    }

    /** Returns an SVG image with one chart for each metric, in three columns. */
    String plot() {
        StringBuilder svg = new StringBuilder("<svg xmlns='http://www.w3.org/2000/svg' width='1260' height='"
                + (metrics.size() + 2) / 3 * 180 + "' font-family='sans-serif' font-size='11'>\n");
        svg.append("<rect width='100%' height='100%' fill='white'/>\n");
        int index = 0;
        for (Map.Entry<String, Map<String, Series>> metric : metrics.entrySet()) {
            svg.append("<g transform='translate(%s %s)'>\n".formatted(60 + index % 3 * 420, 30 + index / 3 * 180));
            svg.append(chart(metric.getKey(), metric.getValue())).append("</g>\n");
            index++;
        }
        return svg.append("</svg>\n").toString();
    }

    /** Draws lines in an area of 300 by 120 pixels. Both axes start at 0. */
    private static String chart(String title, Map<String, Series> lines) {
        double top =
                Math.ceil(lines.values().stream().mapToDouble(Series::highest).reduce(1, Math::max));
        double end = lines.values().stream()
                .mapToDouble(series -> series.last().minute())
                .reduce(1, Math::max);
        StringBuilder svg = new StringBuilder("""
                <text y='-10' font-weight='bold'>%s</text>
                <path d='M0 0H300V120H0ZM0 60H300M150 0V120' fill='none' stroke='#ddd'/>
                <g text-anchor='end'><text x='-4' y='4'>%s</text><text x='-4' y='124'>0</text>
                <text x='300' y='134'>%s min</text></g>
                """.formatted(title, Math.round(top), Math.round(end)));
        int index = 0;
        for (Map.Entry<String, Series> line : lines.entrySet()) {
            String color = COLORS.get(index++ % COLORS.size());
            String points = line.getValue().points().stream()
                    .map(point -> number(300 * point.minute() / end) + "," + number(120 - 120 * point.value() / top))
                    .collect(Collectors.joining(" "));
            svg.append("<polyline points='%s' fill='none' stroke='%s'/>\n".formatted(points, color));
            svg.append("<text x='304' y='%s' fill='%s'>%s</text>\n".formatted(14 * index, color, line.getKey()));
        }
        return svg.toString();
    }

    static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
