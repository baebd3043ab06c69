package dev.store.bench.compare;

import dev.store.bench.stats.Json;
import dev.store.bench.stats.Machine;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Stage;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs a comparison: measures each system of a {@link ComparisonConfig}, one cluster at a time. */
public final class Comparison {
    private final ComparisonConfig setup;
    private final PrintStream progress;
    private final Results results;
    private final Map<String, Object> machine = new LinkedHashMap<>();

    /** Creates a comparison that reports its progress to a stream. */
    public Comparison(ComparisonConfig setup, PrintStream progress) {
        this.setup = setup;
        this.progress = progress;
        this.results = new Results(setup);
        machine.putAll(Machine.facts());
        machine.putAll(Versions.of(setup.home(), setup.peers()));
    }

    /**
     * Measures all blocks.
     *
     * @param afterBlock runs after each block, so that the caller can save the results so far
     */
    public void run(Runnable afterBlock) {
        for (int block = 1; block <= setup.blocks(); block++) {
            for (Stage stage : Stage.values()) {
                measure(stage, block);
            }
            afterBlock.run();
        }
    }

    private void measure(Stage stage, int block) {
        List<Job> jobs = setup.jobs(stage);
        List<SystemUnderTest> order = BlockOrder.of(setup.peers(), block);
        IdleWaiter idleWaiter = new IdleWaiter(progress);
        if (stage == Stage.EVENT) {
            EventStage events = new EventStage(setup, results, progress, block);
            for (Job job : jobs) {
                for (SystemUnderTest system : order) {
                    idleWaiter.await();
                    events.measure(system, job);
                }
            }
            return;
        }
        for (List<Job> shared : setup.jobsByCluster(stage)) {
            LoadStage loads = new LoadStage(setup, results, progress, stage, shared, block);
            for (SystemUnderTest system : order) {
                idleWaiter.await();
                try {
                    loads.measure(system);
                } catch (RuntimeException e) {
                    String what = "all " + stage.name().toLowerCase(Locale.ROOT);
                    results.failed(block, system, what, String.valueOf(e.getMessage()));
                    progress.printf("bench: %s: %s%n", system.label(), e);
                }
            }
        }
    }

    /** Returns whether any measurement failed. */
    public boolean hasFailures() {
        return !results.failures().isEmpty();
    }

    /** Returns the results as Markdown tables. */
    public String table() {
        return new CompareTable(results).text();
    }

    /** Returns the results as JSON. */
    public String json() {
        return Json.of(results.asMap(machine)) + "\n";
    }

    /** Returns the results as a self-contained HTML page. */
    public String page() {
        return new ComparePage(results, machine).html();
    }
}
