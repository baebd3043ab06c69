package dev.store.bench.soak;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.stats.Latency;
import dev.store.bench.stats.LiveHeap;
import dev.store.bench.stats.MarkdownTable;
import dev.store.bench.stats.ProcessStats;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Samples the processes and activities, and rewrites the report and the charts after each sample. */
final class SoakReport {
    /** By this minute, the default {@code history.keep-time} has passed and compaction has begun. */
    private static final int HISTORY_FULL_MINUTE = 65;

    private static final List<String> PROCESSES = List.of("n1", "n2", "n3", "client");
    private static final int SHOWN_CLASSES = 20;
    private static final double MIB = 1 << 20;

    private final LocalCluster cluster;
    private final List<Activity> activities;
    private final DeadAddresses dead;
    private final Path output;
    private final Samples samples;
    private final double baselineMinute;
    private final Map<Long, Long> cpuMicros = new HashMap<>();
    private double previousMinute;
    private int taken;

    SoakReport(LocalCluster cluster, List<Activity> activities, DeadAddresses dead, int minutes, Path output)
            throws IOException {
        this.cluster = cluster;
        this.activities = activities;
        this.dead = dead;
        this.output = output;
        samples = new Samples(output.resolve("samples.csv"));
        baselineMinute = minutes > HISTORY_FULL_MINUTE ? HISTORY_FULL_MINUTE : minutes / 2.0;
        Files.createDirectories(output.resolve("histograms"));
    }

    /** Takes one sample of everything. Throws if a node has exited. */
    void sample(double minute) throws IOException {
        List<Long> pids = new ArrayList<>(cluster.pids());
        cluster.checkAlive();
        pids.add(ProcessHandle.current().pid());
        taken++;
        for (int i = 0; i < pids.size(); i++) {
            sampleProcess(minute, PROCESSES.get(i), pids.get(i));
        }
        for (String node : PROCESSES.subList(0, Clients.NODES)) {
            samples.add(
                    minute,
                    "disk (MiB)",
                    node,
                    bytes(cluster.directory().resolve(node).resolve("data").toFile()) / MIB);
        }
        samples.add(
                minute, "disk (MiB)", "backup", bytes(cluster.backupDirectory().toFile()) / MIB);
        for (Map.Entry<String, Long> count : dead.counts().entrySet()) {
            samples.add(
                    minute,
                    "dead addresses so far",
                    count.getKey(),
                    count.getValue().doubleValue());
        }
        samples.add(minute, "failures so far", "all", (double)
                activities.stream().mapToLong(Activity::failures).sum());
        for (Activity activity : activities) {
            Latency latency = activity.takeLatency();
            if (latency.count() > 0) {
                samples.add(minute, activity.name() + " p50 (ms)", "client", latency.p50() / 1e3);
                samples.add(minute, activity.name() + " p99 (ms)", "client", latency.p99() / 1e3);
            }
        }
        previousMinute = minute;
        Files.writeString(output.resolve("charts.svg"), samples.plot());
        Files.writeString(output.resolve("report.md"), text());
    }

    private void sampleProcess(double minute, String name, long pid) throws IOException {
        ProcessStats stats = ProcessStats.of(List.of(pid));
        String classes = LiveHeap.histogram(pid);
        samples.add(minute, "live heap (MiB)", name, LiveHeap.total(classes) / MIB);
        samples.add(minute, "resident memory (MiB)", name, stats.residentBytes() / MIB);
        samples.add(minute, "threads", name, procEntries(pid, "task"));
        samples.add(minute, "open files", name, procEntries(pid, "fd"));
        Long before = cpuMicros.put(pid, stats.cpuMicros());
        if (before != null) {
            samples.add(
                    minute,
                    "CPU (% of a core)",
                    name,
                    (stats.cpuMicros() - before) / (minute - previousMinute) / 60e6 * 100);
        }
        // The histograms stay on disk, because this process's heap is measured too.
        Files.writeString(histogram(name, "last"), classes);
        if (previousMinute < baselineMinute && minute >= baselineMinute) {
            Files.writeString(histogram(name, "baseline"), classes);
        }
        if (taken % 10 == 0) {
            Files.writeString(histogram(name, "minute-" + Math.round(minute)), classes);
        }
    }

    /** Returns the report in Markdown. */
    String text() throws IOException {
        List<List<String>> counts = new ArrayList<>();
        counts.add(List.of("activity", "operations", "failures"));
        activities.forEach(activity -> counts.add(
                List.of(activity.name(), Long.toString(activity.operations()), Long.toString(activity.failures()))));
        StringBuilder text = new StringBuilder("# Soak run of " + Math.round(previousMinute) + " minutes\n\n");
        text.append(MarkdownTable.of(counts)).append("\nDead addresses that callers received: " + dead.counts() + "\n");
        if (previousMinute < baselineMinute) {
            return text.toString();
        }
        text.append("\n## Growth since minute " + baselineMinute + "\n\n")
                .append(baselineMinute < HISTORY_FULL_MINUTE ? "The history window was not yet full.\n\n" : "")
                .append(samples.growthSince(baselineMinute));
        for (String process : PROCESSES) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("added bytes", "added objects", "class"));
            ClassGrowth.between(
                            Files.readString(histogram(process, "baseline")),
                            Files.readString(histogram(process, "last")))
                    .stream()
                    .limit(SHOWN_CLASSES)
                    .forEach(growth -> rows.add(
                            List.of(Long.toString(growth.bytes()), Long.toString(growth.objects()), growth.name())));
            text.append("\n### Classes that grew most: " + process + "\n\n").append(MarkdownTable.of(rows));
        }
        return text.toString();
    }

    private Path histogram(String process, String moment) {
        return output.resolve("histograms").resolve(process + "-" + moment + ".txt");
    }

    private static int procEntries(long pid, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), directory))) {
            return (int) entries.count();
        }
    }

    /** Adds up file sizes. Unlike {@code Files.walk}, this tolerates files that a node deletes meanwhile. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(SoakReport::bytes).sum();
    }
}
