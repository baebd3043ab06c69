package dev.store.bench.fleet;

import dev.store.bench.cluster.BareCluster;
import dev.store.bench.cluster.Cluster;
import dev.store.bench.cluster.EtcdCluster;
import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.compare.BlockOrder;
import dev.store.harness.Distribution;
import dev.store.harness.Shell;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Runs each size of the fleet on each system, every time on a fresh cluster. */
public final class FleetBenchmark {

    private static final int WARM_UP_APPLICATIONS = 200;

    private final FleetOptions options;
    private final Path layout;
    private final PrintStream progress;

    /** Creates the benchmark, or throws an {@link IllegalArgumentException} if the options are invalid. */
    public FleetBenchmark(FleetOptions options, Path checkout, PrintStream progress) {
        options.validate();
        this.options = options;
        this.layout = options.layout == null ? new Distribution(checkout).layout() : options.layout.toAbsolutePath();
        this.progress = progress;
    }

    /** Runs all rounds. */
    public FleetTable run() throws IOException {
        // Otherwise one node would create the class archive while the others run without it.
        progress.print(Shell.run(layout.resolve("bin/store").toString(), "server", "prepare"));
        if (options.systems.size() > 1) {
            warmUpGenerator();
        }
        FleetTable table = new FleetTable();
        for (int round = 1; round <= options.rounds; round++) {
            for (int size : options.sizes) {
                for (FleetSystem system : BlockOrder.of(options.systems, round)) {
                    table.add(system, size, run(system, size, system + "-" + size + "-" + round));
                }
            }
        }
        return table;
    }

    /** Loads and compiles the generator's code, which the system that runs first would otherwise wait for. */
    private void warmUpGenerator() {
        try (Cluster cluster = options.systems.contains(FleetSystem.STORE_NACOS)
                ? LocalCluster.startWithNacos(layout, 1, 0, false)
                : LocalCluster.start(layout, 1, 0, false)) {
            for (FleetSystem system : options.systems) {
                try (FleetRun run = new FleetRun(cluster, system, options, null, line -> {})) {
                    run.publish();
                    run.start(Math.min(WARM_UP_APPLICATIONS, options.sizes.get(0)));
                }
            }
        }
    }

    private Map<Row, Double> run(FleetSystem system, int size, String name) throws IOException {
        Consumer<String> log = line -> progress.println("bench: " + name + ": " + line);
        try (Cluster cluster = start(system)) {
            if (options.logs != null) {
                cluster.keepLogsIn(Files.createDirectories(options.logs.resolve(name)));
            }
            log.accept("nodes " + cluster.endpoints() + ", processes " + cluster.pids());
            String token = options.secure ? applicationToken(cluster) : null;
            try (FleetRun run = new FleetRun(cluster, system, options, token, log)) {
                return run.run(size);
            }
        }
    }

    private Cluster start(FleetSystem system) {
        return switch (system) {
            case ETCD -> startEtcd();
            case BARE -> BareCluster.start();
            case STORE_NACOS -> LocalCluster.startWithNacos(layout, options.voters, options.learners, options.secure);
            case STORE, STORE_ETCD, STORE_CONSUL, STORE_EUREKA ->
                LocalCluster.start(layout, options.voters, options.learners, options.secure);
        };
    }

    private EtcdCluster startEtcd() {
        return options.secure
                ? EtcdCluster.startSecure(options.voters, layout, EtcdKeys.ALL, EtcdKeys.end(EtcdKeys.ALL))
                : EtcdCluster.start(options.voters);
    }

    /** Returns a token whose role covers only the fleet's own names. */
    private static String applicationToken(Cluster cluster) {
        return cluster instanceof EtcdCluster etcd ? etcd.applicationToken() : storeToken((LocalCluster) cluster);
    }

    private static String storeToken(LocalCluster cluster) {
        cluster.store("role", "add", "fleet");
        BiConsumer<String, String> allowWrites = (kind, prefix) ->
                cluster.store("role", "grant", "fleet", "read,write", prefix, "--prefix", "--kind", kind);
        allowWrites.accept("services", Profile.PREFIX);
        allowWrites.accept("keys", EtcdKeys.PREFIX);
        for (String prefix : List.of(Profile.ENTRY.getGroup() + "/", "store.traffic/" + Profile.PREFIX)) {
            cluster.store("role", "grant", "fleet", "read", prefix, "--prefix", "--kind", "configuration");
        }
        return cluster.createToken("fleet");
    }
}
