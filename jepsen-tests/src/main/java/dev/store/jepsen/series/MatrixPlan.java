package dev.store.jepsen.series;

import dev.store.jepsen.report.JsonFile;
import dev.store.jepsen.run.RunSpec;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The parameters of a test matrix, saved as {@code matrix.json} at its start so that it can be resumed. Each cell of
 * the matrix is one run of a workload with a group of faults.
 *
 * @param tier the name of the tier
 * @param only the pattern that selects cells
 * @param seconds the duration of each cell
 * @param nodes the cluster size
 * @param seed the seed of the first cells
 * @param loopback whether to avoid network namespaces
 * @param cells all cells, in order
 * @param together whether cells with the same fault group and seed share a cluster
 */
public record MatrixPlan(
        String tier,
        String only,
        int seconds,
        int nodes,
        long seed,
        boolean loopback,
        List<RunSpec> cells,
        boolean together) {
    /** The file name in the matrix's directory. */
    public static final String FILE = "matrix.json";

    public MatrixPlan {
        cells = List.copyOf(cells);
    }

    /** The cells, in groups that share a cluster. */
    public List<List<RunSpec>> groups() {
        if (!together) {
            return cells.stream().map(List::of).toList();
        }
        return List.copyOf(cells.stream()
                .collect(Collectors.groupingBy(
                        cell -> cell.faults().cliName() + cell.seed(), LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    /** Loads the plan of an interrupted matrix. Throws IllegalArgumentException if the directory has none. */
    public static MatrixPlan of(Path directory) {
        return SavedPlans.read(directory.resolve(FILE), MatrixPlan.class);
    }

    /** Saves the plan in a directory. */
    public void save(Path directory) {
        JsonFile.write(directory.resolve(FILE), this);
    }
}
