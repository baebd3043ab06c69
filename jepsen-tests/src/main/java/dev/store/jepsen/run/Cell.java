package dev.store.jepsen.run;

import dev.store.jepsen.nemesis.FaultGroup;

/**
 * The parameters of one run, which is one cell of the test matrix.
 *
 * @param workload the workload
 * @param faults the faults to inject
 * @param seconds the duration
 * @param nodes the cluster size
 * @param seed the seed for all random choices
 * @param size the initial data and additional clients
 * @param tls whether nodes and clients use TLS
 */
public record Cell(
        WorkloadKind workload, FaultGroup faults, int seconds, int nodes, long seed, Size size, boolean tls) {
    public Cell {
        // Plans that older versions saved have no size.
        size = size == null ? Size.NONE : size;
    }

    /** A run on an empty cluster without TLS. */
    public Cell(WorkloadKind workload, FaultGroup faults, int seconds, int nodes, long seed) {
        this(workload, faults, seconds, nodes, seed, Size.NONE, false);
    }

    /** The name of the run's directory. */
    public String name() {
        return workload.word() + "-" + faults.cliName() + "-" + seed;
    }

    @Override
    public String toString() {
        return "--workload " + workload.word() + " --fault " + faults.cliName() + " --time " + seconds + " --nodes "
                + nodes + " --seed " + seed + (size.isNone() ? "" : " " + size) + (tls ? " --tls" : "");
    }
}
