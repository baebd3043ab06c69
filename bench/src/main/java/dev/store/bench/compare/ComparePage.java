package dev.store.bench.compare;

import java.util.List;
import java.util.Map;

/** Renders the tables of a comparison as a self-contained HTML page. */
final class ComparePage {
    private static final String STYLE = """
            body { font: 15px/1.45 system-ui, sans-serif; margin: 2em auto; max-width: 1100px; padding: 0 1em; color: #1b1f24; }
            h1 { font-size: 1.5em; } h2 { font-size: 1.15em; margin-top: 2em; }
            table { border-collapse: collapse; font-size: 12px; } .wide { overflow-x: auto; }
            td, th { border: 1px solid #d5dae0; padding: .2em .5em; font-weight: normal; white-space: nowrap; text-align: left; }
            th { background: #f5f6f8; }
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
        CompareTable table = new CompareTable(results);
        table(html, "All results: medians of the blocks", table.loads());
        table(html, "One-time events", table.events());
        return html.append("</body></html>\n").toString();
    }

    private String describeSetup() {
        ComparisonConfig setup = results.setup();
        StringBuilder html = new StringBuilder("<ul>");
        setup.peers()
                .forEach(peer -> html.append("<li>")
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

    private static void table(StringBuilder html, String title, List<List<String>> rows) {
        if (rows.size() > 1) {
            html.append("<h2>" + Html.escape(title) + "</h2>\n<div class='wide'>" + Html.table(rows) + "</div>\n");
        }
    }
}
