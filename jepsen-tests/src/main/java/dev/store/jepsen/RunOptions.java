package dev.store.jepsen;

import dev.store.jepsen.nemesis.FaultGroup;
import dev.store.jepsen.run.BackgroundLoad;
import dev.store.jepsen.run.RunSpec;
import dev.store.jepsen.run.WorkloadKind;
import dev.store.jepsen.series.SavedPlans;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that all commands which start clusters share. */
final class RunOptions {
    private static final int DEFAULT_NODES = 3;

    @Option(names = "--nodes", paramLabel = "N", description = "The cluster size: 3 or 5. Default: 3.")
    private @Nullable Integer nodes;

    @Option(names = "--seed", paramLabel = "N", description = "The random seed. Default: taken from the clock.")
    private @Nullable Long seed;

    @Option(
            names = "--output",
            paramLabel = "DIR",
            description = "The directory for the results. Default: target/jepsen in the checkout.")
    private @Nullable Path output;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "The number of keys that the cluster starts with. Later runs reuse the data. Default: 0.")
    private long keys;

    @Option(
            names = "--state-bytes",
            paramLabel = "N",
            description = "The total size of the initial values. Default: 0.")
    private long stateBytes;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "The number of additional clients, each with its own connection and watch. Default: 0.")
    private int clients;

    @Option(names = "--loopback", description = "Run all nodes on 127.0.0.1, even if network namespaces are available.")
    private boolean loopback;

    @Option(names = "--tls", description = "Use TLS for nodes and clients, with certificates created for the run.")
    private boolean tls;

    BackgroundLoad size() {
        return new BackgroundLoad(keys, stateBytes, clients);
    }

    boolean namespaces() {
        return !loopback;
    }

    int nodes() {
        return nodes == null ? DEFAULT_NODES : nodes;
    }

    /** With {@code --resume}, rejects options that differ from the saved plan. */
    void requireSame(int plannedNodes, long plannedSeed, boolean plannedLoopback) {
        SavedPlans.requireSame("--nodes", nodes, plannedNodes);
        SavedPlans.requireSame("--seed", seed, plannedSeed);
        SavedPlans.requireSame("--loopback", loopback ? true : null, plannedLoopback);
        if (!size().isNone()) {
            throw new IllegalArgumentException(size() + " (expected: none of these with --resume)");
        }
        if (tls) {
            throw new IllegalArgumentException("--tls (expected: not with --resume, which uses the saved plan)");
        }
        if (output != null) {
            throw new IllegalArgumentException("--output: " + output + " (expected: none with --resume)");
        }
    }

    long seed() {
        return seed == null ? System.currentTimeMillis() % 1_000_000 : seed;
    }

    RunSpec cell(WorkloadKind workload, FaultGroup faults, int seconds, long chosen) {
        if (nodes() != 3 && nodes() != 5) {
            throw new IllegalArgumentException("--nodes: " + nodes() + " (expected: 3 or 5)");
        }
        if (seconds < 1) {
            throw new IllegalArgumentException("--time: " + seconds + " (expected: at least 1)");
        }
        return new RunSpec(workload, faults, seconds, nodes(), chosen, size(), tls);
    }

    /**
     * Rejects a fault group that is unusable with this workload or machine. For {@code all}, prints what is skipped.
     */
    static void requirePossible(WorkloadKind workload, FaultGroup faults) {
        if (!workload.suits(faults)) {
            throw new IllegalArgumentException(
                    "--fault: " + faults.cliName() + " (expected: another fault; the history of " + workload.cliName()
                            + " cannot be checked under this one, only those of set and application can)");
        }
        String obstacle = faults.unavailableReason();
        if (obstacle.isEmpty()) {
            return;
        }
        if (faults != FaultGroup.ALL || faults.faults().isEmpty()) {
            throw new IllegalArgumentException(
                    "--fault: " + faults.cliName() + " is not available on this machine: " + obstacle);
        }
        System.out.println("skipping some faults: " + obstacle);
    }

    /** A timestamped output directory. */
    Path directory(String name) {
        Path root = output == null ? Path.of(System.getProperty("store.home", "."), "target", "jepsen") : output;
        return root.resolve(
                DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(LocalDateTime.now(ZoneId.systemDefault())) + "-"
                        + name);
    }
}
