package dev.store.jepsen.run;

import dev.store.jepsen.nemesis.FaultGroup;

/**
 * The parameters of one run, which is one cell of the test matrix: a workload with a group of faults.
 *
 * @param workload the workload
 * @param faults the faults to inject
 * @param seconds the duration
 * @param nodes the cluster size
 * @param seed the seed for all random choices
 * @param size the initial data and additional clients
 * @param tls whether nodes and clients use TLS
 */
public record RunSpec(
        WorkloadKind workload, FaultGroup faults, int seconds, int nodes, long seed, BackgroundLoad size, boolean tls) {
    public RunSpec {
        // Plans that older versions saved have no size.
        size = size == null ? BackgroundLoad.NONE : size;
    }

    /** A run on an empty cluster without TLS. */
    public RunSpec(WorkloadKind workload, FaultGroup faults, int seconds, int nodes, long seed) {
        this(workload, faults, seconds, nodes, seed, BackgroundLoad.NONE, false);
    }

    /** The name of the run's directory. */
    public String name() {
        return workload.cliName() + "-" + faults.cliName() + "-" + seed;
    }

    @Override
    public String toString() {
        return "--workload " + workload.cliName() + " --fault " + faults.cliName() + " --time " + seconds + " --nodes "
                + nodes + " --seed " + seed + (size.isNone() ? "" : " " + size) + (tls ? " --tls" : "");
    }
}
