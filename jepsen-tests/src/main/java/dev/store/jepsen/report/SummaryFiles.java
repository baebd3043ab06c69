package dev.store.jepsen.report;

import dev.store.jepsen.nemesis.Recovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/** Writes a summary as {@code summary.md} for people and {@code summary.json} for programs. */
public final class SummaryFiles {
    private SummaryFiles() {}

    /** Writes both files into a directory. */
    public static void write(Summary summary, Path directory) {
        JsonFile.write(directory.resolve("summary.json"), summary);
        Path file = directory.resolve("summary.md");
        try {
            Files.writeString(file, markdown(summary));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    static String markdown(Summary summary) {
        StringBuilder text = new StringBuilder("# Store under faults\n\n| total | count |\n|---|--:|\n");
        line(text, "histories", summary.histories());
        line(text, "successful operations", summary.answered());
        line(text, "failed operations", summary.refused());
        line(text, "operations with unknown outcome", summary.unknown());
        line(text, "effective faults", summary.bites());
        line(text, "violations", summary.violations());
        line(text, "invalid runs", summary.invalid());
        line(text, "invalid runs with an undecided checker", summary.undecided());
        line(text, "invalid runs that were repeated", summary.repeated());
        line(text, "longest outage, s", summary.longestSilenceSeconds());
        summary.builds().forEach((build, runs) -> line(text, "runs of build `" + build + "`", runs));
        failovers(summary, text);
        recoveries(summary, text);
        text.append("\n## Effective faults\n\n| fault | count |\n|---|--:|\n");
        summary.faults().forEach((fault, times) -> line(text, "`" + fault + "`", times));
        rows(summary, text);
        return text.toString();
    }

    private static void failovers(Summary summary, StringBuilder text) {
        if (summary.failovers().isEmpty()) {
            return;
        }
        text.append("\n## Time until the next write was acknowledged\n\n");
        text.append("| fault | count | median, s | p99, s | max, s | no later write |\n|---|--:|--:|--:|--:|--:|\n");
        for (FailoverTimes times : summary.failovers()) {
            text.append(String.format(
                    Locale.ROOT,
                    "| `%s` | %d | %.2f | %.2f | %.2f | %d |%n",
                    times.fault(),
                    times.count(),
                    times.medianSeconds(),
                    times.p99Seconds(),
                    times.maxSeconds(),
                    times.without()));
        }
    }

    private static void recoveries(Summary summary, StringBuilder text) {
        if (summary.recoveries().isEmpty()) {
            return;
        }
        text.append("\n## Recovery from corruption\n\n| fault | recovered by itself | exited, was replaced |");
        text.append(" started with unreadable data, was replaced |\n|---|--:|--:|--:|\n");
        summary.recoveries()
                .forEach((fault, ways) -> text.append(String.format(
                        Locale.ROOT,
                        "| %s | %d | %d | %d |%n",
                        fault,
                        many(ways, Recovery.BY_ITSELF),
                        many(ways, Recovery.STOPPED),
                        many(ways, Recovery.UNREADABLE))));
    }

    private static void rows(Summary summary, StringBuilder text) {
        text.append("\n## Cells\n\n| workload | fault | runs | operations | unknown | faults | longest"
                + " outage, s | verdict |");
        text.append("\n|---|---|--:|--:|--:|--:|--:|---|\n");
        for (Summary.Row row : summary.rows()) {
            text.append(String.format(
                    Locale.ROOT,
                    "| `%s` | `%s` | %d | %,d | %,d | %d | %d | %s |%n",
                    row.workload(),
                    row.fault(),
                    row.runs(),
                    row.answered(),
                    row.unknown(),
                    row.bites(),
                    row.longestSilenceSeconds(),
                    row.verdict()));
        }
    }

    private static long many(Map<Recovery, Long> ways, Recovery recovery) {
        return ways.getOrDefault(recovery, 0L);
    }

    private static void line(StringBuilder text, String what, long many) {
        text.append(String.format(Locale.ROOT, "| %s | %,d |%n", what, many));
    }
}
