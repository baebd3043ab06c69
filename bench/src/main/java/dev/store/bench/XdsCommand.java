package dev.store.bench;

import dev.store.bench.load.Connections;
import dev.store.bench.xds.EndpointWriter;
import dev.store.bench.xds.ProxyFleet;
import dev.store.harness.CliCluster;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench xds}: measures the cost of serving xDS to many proxies. */
@Command(
        name = "xds",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Connects simulated proxies to a three-node cluster, changes endpoints, and then"
                + " reconnects all proxies at once.")
final class XdsCommand implements Callable<Integer> {
    @Option(names = "--proxies", description = "Number of proxies, all connected to one member.")
    private int proxies = 1_000;

    @Option(names = "--services", description = "Number of services.")
    private int services = 2_000;

    @Option(names = "--endpoints", description = "Total number of instances.")
    private int endpoints = 20_000;

    @Option(names = "--followers", description = "Number of proxies that subscribe to each service.")
    private int followers = 100;

    @Option(names = "--changes", description = "Number of sequential changes, each of one endpoint.")
    private int changes = 500;

    @Option(names = "--warmup", description = "Number of warm-up changes.")
    private int warmUp = 500;

    @Override
    public Integer call() throws InterruptedException {
        try (CliCluster cluster = CliCluster.start(Checkout.find(), false);
                Connections writers = new Connections(cluster.endpoints(), 4, 1)) {
            EndpointWriter registrar = new EndpointWriter(writers, services);
            registrar.register(endpoints);
            try (ProxyFleet fleet = new ProxyFleet(
                    registrar,
                    cluster.endpoints().get(0),
                    cluster.pids().get(0),
                    proxies,
                    Math.min(proxies, followers))) {
                fleet.changeUnsubscribed(warmUp);
                double without = fleet.changeUnsubscribed(changes);
                System.out.println(fleet.connect());
                var _ = fleet.change(warmUp);
                System.out.println(fleet.change(changes));
                System.out.printf(
                        Locale.ROOT,
                        "a change without subscribers takes %.2f ms of the member's CPU time; %.2f ms"
                                + " before the proxies connected%n",
                        fleet.changeUnsubscribed(changes),
                        without);
                System.out.println(fleet.reconnect());
            }
        }
        return 0;
    }
}
