package dev.store.jepsen.seededbugs;

import dev.store.harness.HarnessException;
import dev.store.jepsen.run.RunResult;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.Runner;
import dev.store.jepsen.run.SeededDefects;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Seeds one bug at a time into the product, and checks that a run or a model detects it. */
public final class SeededBugRunner {
    private static final int NODES = 3;

    /** A model gets more time until it has played this many seeds, since a busy machine manages only a few. */
    private static final int MIN_SEEDS = 20;

    private final PrintStream out;
    private final boolean namespaces;
    private final int seconds;
    private final int attempts;

    /**
     * Creates the test.
     *
     * @param out receives progress messages
     * @param namespaces whether to put nodes in network namespaces where the machine allows it
     * @param seconds the duration of each run
     * @param attempts the maximum number of runs per bug, each with a different seed
     */
    public SeededBugRunner(PrintStream out, boolean namespaces, int seconds, int attempts) {
        this.out = out;
        this.namespaces = namespaces;
        this.seconds = seconds;
        this.attempts = attempts;
    }

    /**
     * The result for one seeded bug.
     *
     * @param name the name of the bug
     * @param caught whether a run detected it
     * @param runs the number of runs that were used
     * @param how a description of the detected violation
     */
    public record Detection(String name, boolean caught, int runs, String how) {
        @Override
        public String toString() {
            String first = how.lines()
                    .limit(2)
                    .reduce("", (a, b) -> a + " " + b.strip())
                    .strip();
            return (caught ? "caught " : "MISSED ") + name + " in " + runs + " runs: "
                    + (first.length() > 240 ? first.substring(0, 239) + "…" : first);
        }
    }

    /** Tests every bug whose name matches and whose faults this machine supports. */
    public List<Detection> run(Pattern only, long seed, Path directory) {
        List<Detection> catches = new ArrayList<>();
        for (SeededBug bug : SeededBug.values()) {
            String name = name(bug);
            if (!only.matcher(name).matches()) {
                continue;
            }
            if (!bug.faults().unavailableReason().isEmpty()) {
                out.println(name + " is skipped: " + bug.faults().unavailableReason());
                continue;
            }
            Detection found = detect(bug, name, seed, directory.resolve(name));
            out.println(found);
            catches.add(found);
        }
        for (ModelBug bug : ModelBug.values()) {
            String name = name(bug);
            if (only.matcher(name).matches()) {
                Detection found = detect(bug, name, seed, directory.resolve(name));
                out.println(found);
                catches.add(found);
            }
        }
        if (catches.isEmpty()) {
            throw new IllegalArgumentException("--only " + only + " (expected: a pattern that matches one of: "
                    + Stream.concat(Arrays.stream(SeededBug.values()), Arrays.stream(ModelBug.values()))
                            .map(SeededBugRunner::name)
                            .collect(Collectors.joining(", "))
                    + ")");
        }
        return catches;
    }

    private static String name(Enum<?> bug) {
        return bug.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private Detection detect(ModelBug bug, String name, long seed, Path directory) {
        Path classes = Patch.compile(bug.edits(), directory);
        Path output = directory.resolve("output.txt");
        ModelTests models = new ModelTests(directory, List.of(classes));
        boolean held = models.run(bug.model(), seed, (long) seconds * attempts, output);
        for (int run = 1; held && run < attempts && models.next(bug.model()) - seed < MIN_SEEDS; run++) {
            held = models.run(bug.model(), ModelTests.CONTINUE, (long) seconds * attempts, output);
        }
        try {
            return new Detection(name, !held, (int) (models.next(bug.model()) - seed), Files.readString(output));
        } catch (IOException e) {
            throw new HarnessException("cannot read " + output, e);
        }
    }

    private Detection detect(SeededBug bug, String name, long seed, Path directory) {
        Path classes = Patch.compile(bug.edits(), directory);
        Runner runner = new Runner(out, namespaces, new SeededDefects(List.of(classes), bug.lyingSyncs()));
        String last = "";
        for (int i = 1; i <= attempts; i++) {
            int time = Math.max(seconds, bug.minSeconds());
            RunSpec spec = new RunSpec(bug.workload(), bug.faults(), time, NODES, seed + i);
            RunResult outcome = runner.run(spec, directory.resolve("run-" + i));
            last = String.join("\n", outcome.reasons());
            if (outcome.status() == RunResult.Status.VIOLATION) {
                return new Detection(name, true, i, last);
            }
        }
        return new Detection(name, false, attempts, last);
    }
}
