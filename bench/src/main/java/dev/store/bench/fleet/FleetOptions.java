package dev.store.bench.fleet;

import dev.store.bench.cluster.EtcdCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The options of {@code bench fleet}. */
public final class FleetOptions {
    private static final int MAX_APPLICATIONS = 1_000_000;
    private static final int MAX_SECONDS = 600;

    /** The parts of a run, in their order. Every run has the start. */
    enum Phase {
        CONNECTIONS,
        START,
        STEADY,
        CONFIGURATION,
        DEPLOYMENT,
        FAILOVER,
        RESTART
    }

    @Option(
            names = "--applications",
            split = ",",
            defaultValue = "1000,10000",
            paramLabel = "N",
            description = "Sizes of the fleet. Each gets a fresh cluster.")
    List<Integer> sizes = List.of();

    @Option(
            names = "--systems",
            split = ",",
            defaultValue = "store,etcd",
            paramLabel = "NAME",
            description =
                    "store, etcd, bare (the floor of grpc-java), or Store through an adapter: store-etcd, store-consul, store-eureka, store-nacos.")
    List<FleetSystem> systems = List.of();

    @Option(
            names = "--phases",
            split = ",",
            defaultValue = "start,steady,configuration,deployment,failover,restart",
            paramLabel = "NAME",
            description = "Phases to run. Every run has the start. The phase connections runs only if it is named.")
    List<Phase> phases = List.of();

    @Option(names = "--rounds", description = "Number of repetitions. The order of the systems alternates.")
    int rounds = 1;

    @Option(
            names = "--balancers",
            description = "On Store, also watch each service's traffic policy, as a balancer does.")
    boolean balancers;

    @Option(names = "--heartbeats-only", description = "Subscribe to nothing.")
    boolean heartbeatsOnly;

    @Option(names = "--kill-follower", description = "In the failover, kill a follower instead of the leader.")
    boolean killFollower;

    @Option(
            names = "--nice",
            description = "Run the nodes at a low priority, so that they cannot starve the applications.")
    boolean nice;

    @Option(
            names = "--surplus",
            description = "Applications that join after the deployment and then leave, to test overload.")
    int surplus;

    @Option(names = "--starting", description = "Applications that start at the same time.")
    int starting = 200;

    @Option(names = "--ttl", description = "TTL of an instance, in seconds.")
    int ttl = 15;

    @Option(
            names = "--seconds",
            description = "Length of the steady phase, and of the wait for expiries after a fault.")
    int seconds = 20;

    @Option(names = "--warmup", description = "Seconds to wait before the start, and before the steady phase.")
    int warmUp = 10;

    @Option(names = "--timeout", description = "Seconds after which a wait for the fleet is given up.")
    int timeout = 120;

    @Option(names = "--secure", description = "Use TLS and access control, with a narrow role.")
    boolean secure;

    @Option(
            names = "--voters",
            description = "Number of voters. With one, a smaller fleet reaches the limits of a member.")
    int voters = 3;

    @Option(names = "--learners", description = "Learners beside Store's voters. Applications use all members.")
    int learners;

    @Option(
            names = "--layout",
            paramLabel = "DIRECTORY",
            showDefaultValue = Visibility.NEVER,
            description = "An installation of Store to run instead of this checkout's.")
    @Nullable
    Path layout;

    @Option(
            names = "--logs",
            paramLabel = "DIRECTORY",
            showDefaultValue = Visibility.NEVER,
            description = "Keep the nodes' logs in this directory.")
    @Nullable
    Path logs;

    void validate() {
        sizes.forEach(size -> requireRange("--applications", size, 2, MAX_APPLICATIONS));
        requireRange("--surplus", surplus, 0, MAX_APPLICATIONS);
        requireRange("--starting", starting, 1, MAX_APPLICATIONS);
        requireRange("--rounds", rounds, 1, 100);
        requireRange("--voters", voters, phases.contains(Phase.FAILOVER) ? 3 : 1, 7);
        requireRange("--learners", learners, 0, 10);
        requireRange("--ttl", ttl, 2, MAX_SECONDS);
        requireRange("--seconds", seconds, 1, MAX_SECONDS);
        requireRange("--warmup", warmUp, 0, MAX_SECONDS);
        requireRange("--timeout", timeout, 1, MAX_SECONDS);
        require(!sizes.isEmpty() && !systems.isEmpty(), "nothing to run (expected: a size and a system)");
        int connections = systems.stream()
                .mapToInt(system -> connections(system, Collections.max(sizes)))
                .max()
                .orElseThrow();
        require(
                connections <= Generator.MAX_CONNECTIONS,
                "connections: " + connections + " (expected: at most " + Generator.MAX_CONNECTIONS
                        + "; raise ulimit -n)");
        require(
                layout == null || Files.isExecutable(layout.resolve("bin/store")),
                "--layout: " + layout + " (expected: a directory with bin/store)");
        require(
                !systems.contains(FleetSystem.BARE)
                        || (!secure
                                && surplus == 0
                                && List.of(Phase.START, Phase.STEADY, Phase.CONFIGURATION)
                                        .containsAll(phases)),
                "--systems bare (expected: --phases start,steady,configuration, without --secure and --surplus)");
        if (systems.contains(FleetSystem.ETCD)) {
            require(
                    EtcdCluster.find().isPresent(),
                    "no etcd on the PATH; run bench/build-etcd, or add --systems store");
        }
    }

    /** The connections that a run needs at least. */
    int connections(FleetSystem system, int size) {
        return (system.hasTwoConnections() && !heartbeatsOnly ? 2 : 1) * (size + surplus);
    }

    private static void requireRange(String option, int value, int min, int max) {
        require(value >= min && value <= max, option + ": " + value + " (expected: " + min + " to " + max + ")");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
