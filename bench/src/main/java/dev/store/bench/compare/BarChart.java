package dev.store.bench.compare;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * An SVG bar chart of one metric, with a group for each workload and a bar for each system. Each group has its own
 * scale.
 */
final class BarChart {
    private static final int WIDTH = 1_000;
    private static final int LABELS = 360;
    private static final int ROW = 17;
    private static final int GAP = 9;
    /** Space for the value and the factor to the right of a bar. */
    private static final int VALUE_WIDTH = 250;

    private final Results results;

    BarChart(Results results) {
        this.results = results;
    }

    /** Returns the chart, or an empty string if none of the lines has the metric. */
    String svg(List<Results.Line> lines, Metric metric) {
        StringBuilder svg = new StringBuilder();
        int y = 4;
        for (Results.Line line : lines) {
            double most = results.setup().peers().stream()
                    .flatMap(system -> results.spread(line, system, metric).stream())
                    .mapToDouble(MedianRange::median)
                    .max()
                    .orElse(0);
            if (most > 0) {
                svg.append(text(0, y + 12, "label", line.job().label()));
                for (SystemUnderTest system : results.setup().peers()) {
                    Optional<MedianRange> spread = results.spread(line, system, metric);
                    if (spread.isPresent()) {
                        svg.append(bar(line, system, metric, spread.get(), most, y));
                        y += ROW;
                    }
                }
                y += GAP;
            }
        }
        return svg.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "<svg viewBox='0 0 %d %d' role='img'><title>%s</title>%s</svg>",
                        WIDTH,
                        y,
                        Html.escape(metric.title()),
                        svg);
    }

    private String bar(
            Results.Line line, SystemUnderTest system, Metric metric, MedianRange spread, double most, int y) {
        double room = WIDTH - LABELS - VALUE_WIDTH;
        double width = Math.max(1, room * spread.median() / most);
        String factor = system == results.setup().base()
                ? ""
                : results.ratio(line, system, metric)
                        .map(ratio -> "  " + ratio.asFactor())
                        .orElse("");
        return String.format(
                        Locale.ROOT,
                        "<rect class='%s' x='%d' y='%d' width='%.1f' height='%d'><title>%s: %s to %s in the blocks</title></rect>",
                        system.label(),
                        LABELS,
                        y,
                        width,
                        ROW - 3,
                        system.label(),
                        MedianRange.shorten(spread.min()),
                        MedianRange.shorten(spread.max()))
                + text(
                        LABELS + width + 6,
                        y + 12,
                        "value",
                        system.label() + "  " + MedianRange.shorten(spread.median()) + factor);
    }

    private static String text(double x, int y, String style, String text) {
        return String.format(Locale.ROOT, "<text class='%s' x='%.1f' y='%d'>%s</text>", style, x, y, Html.escape(text));
    }
}
