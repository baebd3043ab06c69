package dev.store.jepsen.series;

import dev.store.jepsen.run.RunSpec;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/** Executes the runs of a test matrix, as many as fit into the available time. */
public final class Matrix {
    private final List<List<RunSpec>> groups;
    private final PrintStream out;

    /**
     * Creates a matrix.
     *
     * @param groups groups of cells that share a cluster
     * @param out receives progress messages
     */
    public Matrix(List<List<RunSpec>> groups, PrintStream out) {
        this.groups = List.copyOf(groups);
        this.out = out;
    }

    /**
     * Reuses existing results and executes the missing runs.
     *
     * @param limit no new run starts after this time
     * @return the number of runs that remain
     */
    public int run(Series series, Duration limit) {
        long start = System.nanoTime();
        int left = 0;
        for (int i = 0; i < groups.size(); i++) {
            List<RunSpec> group = groups.get(i);
            List<RunSpec> missing =
                    group.stream().filter(cell -> !series.has(cell)).toList();
            if (missing.isEmpty()) {
                series.runOrReuse(group);
            } else if (System.nanoTime() - start < limit.toNanos()) {
                out.println();
                out.println((i + 1) + " of " + groups.size());
                series.runOrReuse(group);
            } else {
                series.runOrReuse(group.stream().filter(series::has).toList());
                left += missing.size();
            }
        }
        return left;
    }
}
