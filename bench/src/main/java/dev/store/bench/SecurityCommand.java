package dev.store.bench;

import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.ChangeUserRequest;
import dev.store.api.v1.LoginRequest;
import dev.store.bench.compare.BlockOrder;
import dev.store.bench.load.ClientCredentials;
import dev.store.bench.load.Connections;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.load.Workloads;
import dev.store.bench.stats.MarkdownTable;
import dev.store.bench.stats.Measurement;
import dev.store.harness.CliCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench security}: measures the cost of TLS and access control. */
@Command(
        name = "security",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Runs puts and gets alternately on an unsecured cluster and on one with TLS and access"
                + " control. Then runs puts during concurrent logins.")
final class SecurityCommand implements Callable<Integer> {
    private static final String OPEN = "open";
    private static final String SECURED = "TLS and RBAC";
    private static final String LOGINS = ", with concurrent logins";
    private static final String PASSWORD = "bench-password";

    /** The parts of the benchmark. Each needs minutes of warm-up, so each can be run separately. */
    enum Part {
        GET,
        PUT,
        LOGINS
    }

    @Option(names = "--parts", split = ",", description = "Parts to run: get, put, logins.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--blocks", description = "Number of repetitions.")
    private int blocks = 3;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 10;

    @Option(
            names = "--warmup",
            description =
                    "Seconds of warm-up for each workload on each cluster. JIT compilation takes a" + " minute or two.")
    private int warmUp = 90;

    @Option(names = "--clients", description = "Number of logical clients.")
    private int clients = 64;

    @Option(names = "--logins", description = "Logins per minute.")
    private int logins = 1_000;

    private final Map<String, List<Measurement>> found = new TreeMap<>();

    private record Side(String name, Connections connections, CliCluster cluster) {}

    @Override
    public Integer call() {
        Path home = Checkout.find();
        try (CliCluster open = CliCluster.start(home, false);
                CliCluster secured = CliCluster.start(home, true)) {
            ClientCredentials credentials = new ClientCredentials(secured.caCertificate(), null, null, secured.token());
            try (Connections plain = new Connections(open.endpoints(), 8, 2);
                    Connections encrypted = new Connections(secured.endpoints(), 8, 2, credentials)) {
                Side without = new Side(OPEN, plain, open);
                Side with = new Side(SECURED, encrypted, secured);
                for (Part part : parts) {
                    if (part == Part.LOGINS) {
                        measureDuringLogins(encrypted, secured);
                    } else {
                        alternate(part.name().toLowerCase(Locale.ROOT), List.of(without, with));
                    }
                }
            }
        }
        System.out.print(MarkdownTable.of(rows()));
        return 0;
    }

    private void alternate(String workload, List<Side> sides) {
        sides.forEach(side -> run(workload, side, warmUp));
        for (int block = 1; block <= blocks; block++) {
            BlockOrder.of(sides, block).forEach(side -> measure(workload, side));
        }
    }

    private void measure(String workload, Side side) {
        found.computeIfAbsent(workload + ", " + side.name, first -> new ArrayList<>())
                .addAll(run(workload, side, seconds));
    }

    private List<Measurement> run(String workload, Side side, int length) {
        LoadDriver driver = new LoadDriver(new Servers(side.cluster.pids(), side.cluster.directory()), System.err);
        LoadSettings settings = LoadSettings.standard(10_000, 256, 0);
        LoadPlan plan = new LoadPlan(clients, 0, Duration.ofSeconds(2), Duration.ofSeconds(length), Duration.ZERO);
        try (Workload load = Workloads.named(workload, side.connections, settings, clients, driver)) {
            return driver.run(load, plan);
        }
    }

    private void measureDuringLogins(Connections connections, CliCluster cluster) {
        connections
                .request(
                        0,
                        AccessGrpc.getChangeUserMethod(),
                        ChangeUserRequest.newBuilder()
                                .setName("bench")
                                .setCreate(true)
                                .setPassword(PASSWORD)
                                .build())
                .join();
        LoginRequest login =
                LoginRequest.newBuilder().setUser("bench").setPassword(PASSWORD).build();
        AtomicLong succeeded = new AtomicLong();
        Runnable logIn = () -> {
            var _ = connections.request(1, AccessGrpc.getLoginMethod(), login).thenRun(succeeded::incrementAndGet);
        };
        Side with = new Side(SECURED + LOGINS, connections, cluster);
        // The first logins make the JVMs recompile the write path.
        whileRepeating(logIn, () -> run("put", with, warmUp));
        for (int block = 0; block < blocks; block++) {
            measure("put", new Side(SECURED + ", again", connections, cluster));
            whileRepeating(logIn, () -> measure("put", with));
        }
        System.err.printf(Locale.ROOT, "bench: %d logins succeeded%n", succeeded.get());
    }

    private void whileRepeating(Runnable logIn, Runnable work) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        var _ = timer.scheduleAtFixedRate(logIn, 0, TimeUnit.MINUTES.toMicros(1) / logins, TimeUnit.MICROSECONDS);
        try {
            work.run();
        } finally {
            timer.shutdownNow();
        }
    }

    private List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("workload", "ops/s", "lowest", "highest", "p50 ms", "p99 ms", "server µs/op", "errors"));
        found.forEach((name, all) -> rows.add(List.of(
                name,
                number(all, Measurement::perSecond, 0.5),
                number(all, Measurement::perSecond, 0),
                number(all, Measurement::perSecond, 1),
                number(all, each -> each.latency().p50() / 1e3, 0.5),
                number(all, each -> each.latency().p99() / 1e3, 0.5),
                number(all, Measurement::serverMicrosPerOp, 0.5),
                Long.toString(all.stream()
                        .flatMap(each -> each.errors().values().stream())
                        .mapToLong(Long::longValue)
                        .sum()))));
        return rows;
    }

    private static String number(List<Measurement> all, ToDoubleFunction<Measurement> metric, double quantile) {
        double[] sorted = all.stream().mapToDouble(metric).sorted().toArray();
        double value = sorted[(int) Math.round(quantile * (sorted.length - 1))];
        return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%.0f", value);
    }
}
