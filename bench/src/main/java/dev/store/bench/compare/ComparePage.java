package dev.store.bench.compare;

import dev.store.bench.workload.WorkloadType;
import java.util.List;
import java.util.Map;

/** Renders the results of a comparison as a self-contained HTML page. */
final class ComparePage {
    private static final String STYLE = """
            body { font: 15px/1.45 system-ui, sans-serif; margin: 2em auto; max-width: 1100px; padding: 0 1em; color: #1b1f24; }
            h1 { font-size: 1.5em; } h2 { font-size: 1.15em; margin-top: 2em; }
            table { border-collapse: collapse; font-size: 12px; } .wide { overflow-x: auto; }
            td, th { border: 1px solid #d5dae0; padding: .2em .5em; font-weight: normal; white-space: nowrap; text-align: left; }
            th { background: #f5f6f8; } svg { width: 100%; display: block; margin: .5em 0; }
            svg.curve { width: 49%; display: inline-block; } svg text { font-size: 11px; fill: #333; }
            svg text.tick { font-size: 10px; fill: #666; } polyline { fill: none; stroke-width: 2; } .grid { stroke: #e3e6ea; }
            rect.etcd { fill: #8a94a3; } polyline.etcd { stroke: #8a94a3; }
            rect.store-etcd { fill: #2b6cb0; } polyline.store-etcd { stroke: #2b6cb0; }
            rect.store { fill: #1f7a3d; } polyline.store { stroke: #1f7a3d; }
            rect.zookeeper { fill: #b7791f; } polyline.zookeeper { stroke: #b7791f; }
            .key span { display: inline-block; width: .8em; height: .8em; margin: 0 .3em 0 1em; }
            .key .etcd { background: #8a94a3; } .key .store-etcd { background: #2b6cb0; }
            .key .store { background: #1f7a3d; } .key .zookeeper { background: #b7791f; }
            .error { background: #f8d3d3; padding: .3em .6em; }
            """;

    private final Results results;
    private final Map<String, Object> machine;

    ComparePage(Results results, Map<String, Object> machine) {
        this.results = results;
        this.machine = machine;
    }

    String html() {
        StringBuilder html = new StringBuilder("<!doctype html><html lang='en'><head><meta charset='utf-8'>");
        html.append("<title>Store compared with other systems</title><style>")
                .append(STYLE)
                .append("</style></head><body>\n");
        html.append("<h1>Store compared with other systems</h1>\n").append(describeSetup());
        for (Results.Failure failure : results.failures()) {
            html.append("<p class='error'>")
                    .append(Html.escape("block " + failure.block() + ", "
                            + failure.peer().label() + ", " + failure.what() + ": " + failure.message()))
                    .append("</p>\n");
        }
        bars(html, "CPU time of all nodes per operation, in microseconds", Metric.SERVER_CPU, Phase.FULL);
        bars(html, "Maximum throughput, per second", Metric.PER_SECOND, Phase.FULL);
        bars(html, "p99 latency in ms, at half the throughput of the slowest system", Metric.P99, Phase.STEADY);
        bars(html, "Median latency in ms at the same load", Metric.P50, Phase.STEADY);
        bars(
                html,
                "Median hand-over time of a contended lock in ms, from release to the next grant",
                Metric.HAND_OVER_P50,
                Phase.FULL);
        bars(html, "Bytes written to disk per operation, by all three nodes", Metric.DISK, Phase.FULL);
        bars(html, "Duration of one-time events, in ms", Metric.MILLIS, Phase.ONCE);
        bars(html, "Resident memory of the largest node in MiB", Metric.RESIDENT, Phase.ONCE);
        curves(html);
        CompareTable table = new CompareTable(results);
        table(html, "All results: medians of the blocks", table.loads());
        table(html, "One-time events", table.events());
        return html.append("</body></html>\n").toString();
    }

    private String describeSetup() {
        ComparisonConfig setup = results.setup();
        StringBuilder html = new StringBuilder("<p class='key'>");
        setup.peers().forEach(peer -> html.append("<span class='")
                .append(peer.label())
                .append("'></span>")
                .append(peer.label()));
        html.append("</p>\n<ul>");
        setup.peers().forEach(peer -> html.append("<li>")
                .append(Html.escape(peer.label() + ": " + peer.description()))
                .append("</li>"));
        html.append(String.format(
                "<li>The load generator and the nodes share one machine, and one cluster runs at a time."
                        + " All systems sync to disk (fsync). Keys have 8 bytes and are drawn from %d; values have"
                        + " %d bytes. Clients are spread over all nodes.</li><li>%d blocks, with the systems in"
                        + " alternating order. Each interval lasts %d s, after a warm-up of %d s, or %d s on a"
                        + " fresh cluster. Results are medians of the blocks. Factors are relative to %s within a"
                        + " block, and are shown as median, minimum and maximum.</li>",
                setup.sizes().keySpace(),
                setup.sizes().valueBytes(),
                setup.blocks(),
                setup.times().measured().toSeconds(),
                setup.times().warmUp().toSeconds(),
                setup.times().fresh().toSeconds(),
                setup.base().label()));
        machine.forEach((name, value) -> html.append("<li>")
                .append(Html.escape(name.replace('_', ' ') + ": " + value))
                .append("</li>"));
        return html.append("</ul>\n").toString();
    }

    private void bars(StringBuilder html, String title, Metric metric, Phase phase) {
        List<Results.Line> lines =
                results.lines().stream().filter(line -> line.phase() == phase).toList();
        section(
                html,
                title + (metric.higherIsBetter() ? " (higher is better)" : " (lower is better)"),
                new BarChart(results).svg(lines, metric));
    }

    private void curves(StringBuilder html) {
        StringBuilder drawings = new StringBuilder();
        for (WorkloadType workload : ScalingCurve.workloadsOf(results)) {
            for (Metric metric : List.of(Metric.PER_SECOND, Metric.SERVER_CPU, Metric.P50, Metric.P99)) {
                drawings.append(new ScalingCurve(results, workload, metric).svg());
            }
        }
        section(html, "Scaling curves", drawings.toString());
    }

    private static void table(StringBuilder html, String title, List<List<String>> rows) {
        if (rows.size() > 1) {
            section(html, title, "<div class='wide'>" + Html.table(rows) + "</div>");
        }
    }

    private static void section(StringBuilder html, String title, String content) {
        if (!content.isEmpty()) {
            html.append("<h2>")
                    .append(Html.escape(title))
                    .append("</h2>\n")
                    .append(content)
                    .append('\n');
        }
    }
}
