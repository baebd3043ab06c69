package dev.store.bench.interfaces;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.compare.BlockOrder;
import dev.store.bench.stats.MarkdownTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Times the scripts of one API on Store and on its real server, in turn, at a usual size and at ten times that. */
public final class InterfacesBenchmark {
    static final int NODES = 3;

    private static final List<DataSet> SIZES = List.of(new DataSet(1), new DataSet(10));

    /** The results of one script at one size. */
    private record Pair(Driver.Result store, Driver.Result peer) {
        double speedup() {
            return store.perSecond() / peer.perSecond();
        }
    }

    /** @param cold the first pass at the usual size */
    private record Row(String name, Pair cold, Pair usual, Pair large) {
        double worst() {
            return Math.min(usual.speedup(), large.speedup());
        }

        /** By how much more Store's time grows than its response. */
        double growth() {
            return usual.store.perSecond()
                    / large.store.perSecond()
                    / Math.max(1, large.store.bytes() / Math.max(1, usual.store.bytes()));
        }
    }

    private final Path home;
    private final Pattern only;
    private final Duration time;
    private final int passes;

    /** @param passes how often all scripts run at each size; the last time counts */
    public InterfacesBenchmark(Path home, Pattern only, Duration time, int passes) {
        this.home = home;
        this.only = only;
        this.time = time;
        this.passes = passes;
    }

    public static Set<String> apis() {
        return Api.all().keySet();
    }

    /** Returns a table with the worst ratio first. */
    public String measure(String name) {
        Api api = Objects.requireNonNull(Api.all().get(name));
        List<Script> scripts = Script.of(name).stream()
                .filter(script -> only.matcher(script.name()).find())
                .toList();
        List<List<Pair>> results = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.start(home, NODES, "");
                Target peer = api.startPeer(cluster.directory())) {
            Target store = new Target(cluster.endpoints(), api.prefix(), cluster.pids(), () -> {});
            DataSet before = new DataSet(0);
            for (DataSet data : SIZES) {
                api.seed(store, peer, before, data);
                before = data;
                for (int pass = 0; pass < passes; pass++) {
                    System.err.println("bench: " + name + ", scale " + data.scale() + ", pass " + (pass + 1));
                    results.add(pass(api, List.of(store, peer), scripts, data));
                }
            }
            cluster.checkAlive();
        }
        return table(
                name,
                IntStream.range(0, scripts.size())
                        .mapToObj(i -> new Row(
                                scripts.get(i).name(),
                                results.getFirst().get(i),
                                results.get(passes - 1).get(i),
                                results.getLast().get(i)))
                        .sorted(Comparator.comparingDouble(Row::worst))
                        .toList());
    }

    private List<Pair> pass(Api api, List<Target> targets, List<Script> scripts, DataSet data) {
        List<Pair> pairs = new ArrayList<>();
        for (Script script : scripts) {
            Map<Target, Driver.Result> results = new HashMap<>();
            for (Target target : BlockOrder.of(targets, pairs.size())) {
                try (Driver driver = new Driver(target, api.headers())) {
                    results.put(target, driver.time(script, data, time));
                }
            }
            pairs.add(new Pair(
                    Objects.requireNonNull(results.get(targets.getFirst())),
                    Objects.requireNonNull(results.get(targets.getLast()))));
        }
        return pairs;
    }

    private static String table(String name, List<Row> rows) {
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.of(
                name,
                "cold",
                "usual",
                "10 times",
                "Store / peer per second, usual",
                "10 times",
                "Store's CPU µs, usual",
                "growth"));
        for (Row row : rows) {
            cells.add(List.of(
                    row.name,
                    ratio(row.cold.speedup()),
                    ratio(row.usual.speedup()),
                    ratio(row.large.speedup()),
                    rates(row.usual),
                    rates(row.large),
                    String.format(Locale.ROOT, "%,.0f", row.usual.store.cpuMicros()),
                    ratio(row.growth())));
        }
        Row growing = Collections.max(rows, Comparator.comparingDouble(Row::growth));
        return "worst ratio: " + rows.getFirst().name + ", "
                + ratio(rows.getFirst().worst()) + "; worst growth: " + growing.name + ", " + ratio(growing.growth())
                + "\n\n" + MarkdownTable.of(cells);
    }

    private static String ratio(double value) {
        return String.format(Locale.ROOT, value < 0.1 ? "%.3f" : "%.2f", value);
    }

    private static String rates(Pair pair) {
        return String.format(Locale.ROOT, "%,.0f / %,.0f", pair.store.perSecond(), pair.peer.perSecond());
    }
}
