package dev.store.bench;

import dev.store.bench.cluster.LocalCluster;
import dev.store.bench.load.ClientCredentials;
import dev.store.bench.load.Connections;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.load.Workloads;
import dev.store.bench.stats.Machine;
import dev.store.bench.stats.Measurement;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench run}: runs the given workloads against one cluster. */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Runs workloads against a fresh cluster on loopback, or against the given endpoints.")
final class RunCommand implements Callable<Integer> {
    private static final Duration COLD = Duration.ofSeconds(10);

    @Parameters(
            arity = "1..*",
            description = "Workloads, run in order: put, get, get-serializable, range, txn, watch, lease-keepalive,"
                    + " service-register, service-resolve, service-heartbeat, service-watch, config, lock (one"
                    + " lock per client), lock-contended (one lock for all clients).")
    private List<String> workloads = List.of();

    @Option(
            names = "--endpoints",
            split = ",",
            description = "Endpoints of a running cluster to use instead of a fresh one.")
    private List<String> endpoints = List.of();

    @Option(names = "--ca", description = "CA bundle that verifies the members. Enables TLS.")
    private @Nullable File authorities;

    @Option(names = "--cert", description = "Client certificate. Requires --key.")
    private @Nullable File certificate;

    @Option(names = "--key", description = "Private key of the client certificate.")
    private @Nullable File key;

    @Option(names = "--token", description = "Bearer token to send with each request, or @FILE to read it from a file.")
    private @Nullable String token;

    @Option(names = "--nodes", description = "Number of nodes of the fresh cluster.")
    private int nodes = 3;

    @Option(
            names = "--jvm",
            description = "JVM flags that replace the nodes' default heap and garbage collector flags.")
    private String jvmOptions = "";

    @Option(names = "--connections", description = "Number of connections, spread over the nodes.")
    private int connections = 8;

    @Option(names = "--clients", description = "Number of logical clients, spread over the connections.")
    private int clients = 64;

    @Option(names = "--threads", description = "Number of event loop threads, shared by all connections.")
    private int threads = 2;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 20;

    @Option(names = "--warmup", description = "Seconds of warm-up before each interval.")
    private int warmUp = 20;

    @Option(
            names = "--rate",
            description = "Operations per second, started on a fixed schedule (open loop). 0 runs at maximum throughput"
                    + " (closed loop).")
    private double rate;

    @Option(names = "--key-space", description = "Number of distinct keys.")
    private long keySpace = 100_000;

    @Option(names = "--sequential", description = "Use the keys in order instead of at random.")
    private boolean sequential;

    @Option(names = "--key-size", description = "Key size in bytes.")
    private int keyBytes = 8;

    @Option(names = "--value-size", description = "Value size in bytes.")
    private int valueBytes = 256;

    @Option(names = "--load", description = "Number of keys to preload before each key-value workload.")
    private long load;

    @Option(names = "--limit", description = "Number of keys per range read.")
    private int limit = 1_000;

    @Option(names = "--serializable", description = "Use serializable range reads.")
    private boolean serializable;

    @Option(names = "--txn-ops", description = "Number of operations per transaction. Half of them are puts.")
    private int txnOps = 2;

    @Option(names = "--exactly-once", description = "Send an operation id with each put, which makes it idempotent.")
    private boolean exactlyOnce;

    @Option(
            names = "--watchers",
            description = "Number of watches in the watch workload, and of subscribers in the config workload.")
    private int watchers = 1_000;

    @Option(names = "--watchers-per-stream", description = "Number of watches per stream.")
    private int watchersPerStream = 100;

    @Option(
            names = {"-o", "--output"},
            description = "Output format: table or json.")
    private String output = "table";

    @Override
    public Integer call() {
        OutputFormat written = OutputFormat.of(output);
        workloads.forEach(Workloads::checkName);
        LoadSettings settings = new LoadSettings(
                keySpace,
                sequential,
                keyBytes,
                valueBytes,
                load,
                limit,
                serializable,
                txnOps,
                exactlyOnce,
                watchers,
                watchersPerStream);
        List<Measurement> measurements;
        if (endpoints.isEmpty()) {
            System.err.printf("bench: starting %d nodes%n", nodes);
            try (LocalCluster cluster = LocalCluster.start(Checkout.find(), nodes, jvmOptions)) {
                measurements = run(cluster.endpoints(), new Servers(cluster.pids(), cluster.directory()), settings);
                cluster.checkAlive();
            }
        } else {
            measurements = run(endpoints, Servers.REMOTE, settings);
        }
        System.out.println(written.write(measurements, Map.of("machine", Machine.facts())));
        return 0;
    }

    private List<Measurement> run(List<String> targets, Servers servers, LoadSettings settings) {
        List<Measurement> measurements = new ArrayList<>();
        Duration warm = Duration.ofSeconds(warmUp);
        LoadDriver driver = new LoadDriver(servers, System.err);
        ClientCredentials credentials =
                new ClientCredentials(authorities, certificate, key, ClientCredentials.token(token));
        try (Connections open = new Connections(targets, connections, threads, credentials)) {
            for (String name : workloads) {
                // Only the first workload runs on a cold cluster.
                boolean cold = measurements.isEmpty() && !servers.pids().isEmpty() && warm.compareTo(COLD) >= 0;
                LoadPlan plan =
                        new LoadPlan(clients, rate, warm, Duration.ofSeconds(seconds), cold ? COLD : Duration.ZERO);
                try (Workload workload = Workloads.named(name, open, settings, clients, driver)) {
                    measurements.addAll(driver.run(workload, plan));
                }
            }
        }
        return measurements;
    }
}
