package dev.store.jepsen.series;

import dev.store.jepsen.report.HtmlReport;
import dev.store.jepsen.report.JsonFile;
import dev.store.jepsen.report.RunRecord;
import dev.store.jepsen.report.Summary;
import dev.store.jepsen.report.SummaryFiles;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.RunSpec;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A resumable sequence of runs that share a directory, an HTML report and a summary. The report and the summary are
 * updated after each run. A later series in the same directory executes only the missing runs.
 */
public final class Series {
    private static final String INVALID = ".invalid-";
    private static final String STOPPED = ".stopped-";
    private static final String EARLIER = ".earlier-";

    private final Path directory;
    private final Runs runs;
    private final Predicate<RunRecord> isCurrent;
    private final PrintStream out;
    private final List<HtmlReport.Section> sections = new ArrayList<>();

    /** Executes runs on one cluster, and saves each in its own directory. */
    public interface Runs {
        List<RunRecord> run(List<RunSpec> cells, Function<RunSpec, Path> places);
    }

    /**
     * Creates a series.
     *
     * @param directory the parent directory of all runs
     * @param isCurrent whether a saved run still applies to the current build
     * @param out receives progress messages
     */
    public Series(Path directory, Runs runs, Predicate<RunRecord> isCurrent, PrintStream out) {
        this.directory = directory;
        this.runs = runs;
        this.isCurrent = isCurrent;
        this.out = out;
    }

    /** Whether the directory has a reusable result for this cell. */
    public boolean has(RunSpec spec) {
        return found(spec).filter(this::isReusable).isPresent();
    }

    /**
     * Reuses the saved result of a cell, or executes it. A violation is never overwritten by a rerun, unless the user
     * asks to repeat the runs of an earlier build. The directory of a result that is not reused is renamed.
     */
    public RunRecord runOrReuse(RunSpec spec) {
        runOrReuse(List.of(spec));
        return sections.get(sections.size() - 1).run();
    }

    /**
     * Like {@link #runOrReuse(RunSpec)}, for cells that can share a cluster. A cell that was inconclusive gets its own cluster.
     */
    public void runOrReuse(List<RunSpec> cells) {
        List<RunSpec> together = new ArrayList<>();
        List<RunSpec> alone = new ArrayList<>();
        for (RunSpec spec : cells) {
            Path place = place(spec);
            Optional<RunRecord> found = found(spec);
            if (found.isPresent() && isReusable(found.get())) {
                out.println("reusing " + spec + ": " + found.get().status());
                sections.add(HtmlReport.Section.of(found.get(), place));
                continue;
            }
            (found.isPresent() && !found.get().isConclusive() ? alone : together).add(spec);
            if (Files.exists(place)) {
                putAside(
                        place,
                        found.map(run -> run.isConclusive() ? EARLIER : INVALID).orElse(STOPPED));
            }
        }
        if (!together.isEmpty()) {
            run(together);
        }
        alone.forEach(spec -> run(List.of(spec)));
    }

    private void run(List<RunSpec> cells) {
        List<RunRecord> done = runs.run(cells, this::place);
        for (int i = 0; i < cells.size(); i++) {
            Path place = place(cells.get(i));
            HtmlReport.Section section = HtmlReport.Section.of(done.get(i), place);
            sections.add(section);
            String _ = HtmlReport.write(List.of(section), place);
        }
        out.println(write());
    }

    private Path place(RunSpec spec) {
        return directory.resolve(spec.name());
    }

    /** Writes the report, prints the totals and returns the exit code. */
    public int finish() {
        String page = write();
        out.println();
        out.println(summary().totals());
        out.println(page);
        return RunResult.Status.of(sections.stream()
                        .map(section -> RunResult.Status.valueOf(section.run().status()))
                        .toList())
                .exitCode();
    }

    Summary summary() {
        return Summary.of(sections.stream().map(HtmlReport.Section::run).toList(), repeatedRuns());
    }

    private String write() {
        SummaryFiles.write(summary(), directory);
        return HtmlReport.write(sections, directory);
    }

    private boolean isReusable(RunRecord run) {
        return run.isConclusive() && isCurrent.test(run);
    }

    /** The saved result of a cell. Empty if there is none, or if the run was interrupted. */
    private Optional<RunRecord> found(RunSpec spec) {
        Path file = directory.resolve(spec.name()).resolve(RunRecord.FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        RunRecord run = JsonFile.read(file, RunRecord.class);
        if (!run.command().equals(spec.toString())) {
            throw new IllegalArgumentException(file + ": " + run.command() + " (expected: " + spec + ")");
        }
        return Optional.of(run);
    }

    private static void putAside(Path place, String why) {
        int number = 1;
        Path target = place.resolveSibling(place.getFileName() + why + number);
        while (Files.exists(target)) {
            number++;
            target = place.resolveSibling(place.getFileName() + why + number);
        }
        try {
            Files.move(place, target);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move " + place + " to " + target, e);
        }
    }

    /** The number of inconclusive runs that were repeated. */
    private int repeatedRuns() {
        if (!Files.exists(directory)) {
            return 0;
        }
        try (Stream<Path> all = Files.list(directory)) {
            return (int) all.filter(path -> path.getFileName().toString().contains(INVALID))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }
}
