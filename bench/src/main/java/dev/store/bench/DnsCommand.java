package dev.store.bench;

import dev.store.api.text.HostPort;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DnsWorkload;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadPlan;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Servers;
import dev.store.bench.load.Workload;
import dev.store.bench.load.Workloads;
import dev.store.bench.stats.MarkdownTable;
import dev.store.bench.stats.Measurement;
import dev.store.harness.CliCluster;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench dns}: measures the rate at which one node resolves a service with ten instances. */
@Command(
        name = "dns",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Resolves a service with ten instances at one node of a cluster, over gRPC and over DNS (UDP).")
final class DnsCommand implements Callable<Integer> {
    private static final String RESOLVE = "service-resolve";
    private static final String NAME = "resolved.service.store";
    private static final int DNS_PORT_OFFSET = 3;
    private static final int TYPE_A = 1;
    private static final int TYPE_SRV = 33;

    @Option(names = "--seconds", description = "Length of each measurement interval.")
    private int seconds = 10;

    @Option(names = "--warmup", description = "Seconds of warm-up before each interval.")
    private int warmUp = 10;

    @Option(names = "--clients", description = "Number of queries in flight.")
    private int clients = 64;

    @Override
    public Integer call() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("work", "per second", "p50 ms", "p99 ms", "server µs", "errors"));
        try (CliCluster cluster = CliCluster.start(Checkout.find(), false);
                Connections connections = new Connections(cluster.endpoints().subList(0, 1), 8, 2)) {
            HostPort node = HostPort.parse(cluster.endpoints().get(0), null);
            InetSocketAddress dns = new InetSocketAddress(node.host(), node.port() + DNS_PORT_OFFSET);
            LoadDriver driver = new LoadDriver(new Servers(cluster.pids(), cluster.directory()), System.err);
            // The first workload registers the service that all three resolve.
            for (Workload load : List.of(
                    Workloads.named(RESOLVE, connections, LoadSettings.standard(10_000, 256, 0), clients, driver),
                    new DnsWorkload(dns, NAME, TYPE_A, "DNS, A"),
                    new DnsWorkload(dns, NAME, TYPE_SRV, "DNS, SRV with addresses"))) {
                try (load) {
                    LoadPlan plan = new LoadPlan(
                            clients, 0, Duration.ofSeconds(warmUp), Duration.ofSeconds(seconds), Duration.ZERO);
                    driver.run(load, plan).forEach(each -> rows.add(row(each)));
                }
            }
        }
        System.out.print(MarkdownTable.of(rows));
        return 0;
    }

    private static List<String> row(Measurement found) {
        return List.of(
                found.workload(),
                String.format(Locale.ROOT, "%.0f", found.perSecond()),
                String.format(Locale.ROOT, "%.2f", found.latency().p50() / 1e3),
                String.format(Locale.ROOT, "%.2f", found.latency().p99() / 1e3),
                String.format(Locale.ROOT, "%.1f", found.serverMicrosPerOp()),
                Long.toString(found.errors().values().stream()
                        .mapToLong(Long::longValue)
                        .sum()));
    }
}
