package dev.store.bench.propagation;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Policy;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceState;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegisterResponse;
import dev.store.harness.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Measures the delays and costs of a link between two regions. */
public final class RegionsBenchmark implements AutoCloseable {
    /** The name of the source region. */
    public static final String SOURCE = "us";

    private static final int WARM_UP_INTERVALS = 4;
    private static final String PROBE = "probe";
    private static final String ENTRY = PROBE + "/entry";
    private static final RegionSelection PROBES = RegionSelection.newBuilder()
            .addServices(PROBE + "*")
            .addGroups(PROBE)
            .build();

    private final LinkedRegions regions;
    private final RegionData data;

    /** When the subscriber in the target region got each change, by the change's number. */
    private final Map<String, CompletableFuture<Long>> arrivalNanos = new ConcurrentHashMap<>();

    private int changes;

    /** Connects to both clusters, and links them. */
    public RegionsBenchmark(List<String> source, List<String> target, Duration roundTrip, int instances, int entries) {
        regions = new LinkedRegions(SOURCE, source, target, roundTrip);
        data = new RegionData(source, instances, entries);
        publish(regions.source, ENTRY, 0).join();
        register(regions.source, PROBE, 0).join();
        regions.link();
        regions.copy(PROBES);
        regions.target
                .services()
                .setPolicy(PROBE, Policy.DEFAULT.failover(SOURCE))
                .join();
    }

    private static CompletableFuture<?> publish(StoreClient client, String entry, int change) {
        return client.config().publish(Draft.of(entry, Integer.toString(change)));
    }

    private static CompletableFuture<?> register(StoreClient client, String service, int change) {
        return client.services()
                .register(Registration.of(service, "host", "1")
                        .address("127.0.0.1")
                        .port("http", 8080)
                        .version(Integer.toString(change))
                        .persistent());
    }

    /** Returns the delays from the start of a publication until a subscriber in the other region has it. */
    public PropagationDelay configurationChanges(int times) {
        try (ConfigSubscriber subscriber = regions.target
                .config()
                .follow()
                .entry(ENTRY)
                .start(change -> arrived(change.version().text()))) {
            subscriber.begun().join();
            return delays(times, change -> publish(regions.source, ENTRY, change));
        }
    }

    /** Returns the delays from the start of an instance's update until a subscriber whose service has failed over has it. */
    public PropagationDelay instanceChanges(int times) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        try (ServiceWatch watch = regions.target
                .services()
                .watch(
                        PROBE,
                        update -> update.changed().forEach(instance -> {
                            begun.complete(true);
                            arrived(instance.version());
                        }))) {
            begun.orTimeout(1, TimeUnit.MINUTES).join();
            return delays(times, change -> register(regions.source, PROBE, change));
        }
    }

    private CompletableFuture<Long> arrival(String change) {
        return arrivalNanos.computeIfAbsent(change, any -> new CompletableFuture<>());
    }

    private void arrived(String change) {
        arrival(change).complete(System.nanoTime());
    }

    /** Each change follows the previous one's arrival at once, so it must wait for the link's next request. */
    private PropagationDelay delays(int times, IntFunction<CompletableFuture<?>> write) {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            long begun = System.nanoTime();
            write.apply(++changes).join();
            millis.add((arrival(Integer.toString(changes))
                                    .orTimeout(1, TimeUnit.MINUTES)
                                    .join()
                            - begun)
                    / 1e6);
        }
        return sorted(millis);
    }

    private static PropagationDelay sorted(List<Double> millis) {
        return new PropagationDelay(millis.stream().sorted().toList());
    }

    /** Returns the latencies of local writes, by the kind of write and the state of the link. The states alternate. */
    public Map<String, PropagationDelay> localWrites(int rounds, Duration interval) {
        Map<String, List<Double>> millis = new TreeMap<>();
        List<String> states = List.of("live", "dead", "no");
        // Writes are up to twice as slow until the nodes have compiled their code, which would count against the first
        // states.
        write("warm-up", interval.multipliedBy(WARM_UP_INTERVALS), new TreeMap<>());
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < states.size(); i++) {
                // The nodes get faster with time, so each round starts with another state.
                String state = states.get((round + i) % states.size());
                if (state.equals("dead")) {
                    regions.blackhole();
                } else if (state.equals("no")) {
                    regions.unlink(PROBES);
                }
                write(state + " link", interval, millis);
                regions.heal();
                if (state.equals("no")) {
                    regions.link();
                    regions.copy(PROBES);
                } else {
                    regions.awaitCurrent();
                }
            }
        }
        Map<String, PropagationDelay> latencies = new TreeMap<>();
        millis.forEach((name, samples) -> latencies.put(name, sorted(samples)));
        return latencies;
    }

    /** The source's writes change the imported data, so a live link is busy. */
    private void write(String link, Duration interval, Map<String, List<Double>> millis) {
        Map<String, IntFunction<CompletableFuture<?>>> writes = new TreeMap<>(Map.of(
                "put in the target", change -> regions.target.kv().put("local", "value"),
                "publish in the target", change -> publish(regions.target, "local/entry", change),
                "register in the target", change -> register(regions.target, "local", change),
                "publish in the source", change -> publish(regions.source, ENTRY, change),
                "register in the source", change -> register(regions.source, PROBE, change)));
        for (long end = System.nanoTime() + interval.toNanos(); System.nanoTime() < end; ) {
            writes.forEach((kind, write) -> {
                long begun = System.nanoTime();
                write.apply(++changes).join();
                double latency = (System.nanoTime() - begun) / 1e6;
                millis.computeIfAbsent(kind + ", " + link, any -> new ArrayList<>())
                        .add(latency);
            });
        }
    }

    /** Loads the source. Returns the time from the import until the target reports a current copy. */
    public Duration firstCopy() {
        data.load(regions.source);
        long begun = System.nanoTime();
        regions.copy(RegionData.SELECTION);
        Duration time = Duration.ofNanos(System.nanoTime() - begun);
        data.requireCopied(regions.target, SOURCE);
        return time;
    }

    /** The traffic of the link, and the heartbeats that the source accepted meanwhile. */
    public record Traffic(double bytesPerSecond, double heartbeatsPerSecond) {}

    /** Measures the link while nothing changes. */
    public Traffic traffic(Duration interval) {
        // Lets the link finish its last exchange.
        Await.sleep(Duration.ofSeconds(2));
        long before = data.heartbeats();
        double bytes = regions.bytesPerSecond(interval);
        return new Traffic(bytes, (data.heartbeats() - before) * 1e3 / interval.toMillis());
    }

    /** Returns the delays from the expiry of a service's last local instance until a balancer has the remote one. */
    public PropagationDelay failovers(int times) {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            millis.add(failOver(PROBE + "-" + i));
        }
        return sorted(millis);
    }

    private double failOver(String service) {
        StoreClient target = regions.target;
        register(regions.source, service, 0).join();
        for (String id : List.of("1", "2", "3")) {
            InstanceRef ref = InstanceRef.newBuilder()
                    .setService(service)
                    .setNode("host")
                    .setId(id)
                    .build();
            target.calls()
                    .once(
                            DiscoveryGrpc.getRegisterMethod(),
                            RegionData.registration(ref, Duration.ofSeconds(2)),
                            RegisterResponse::getHeader)
                    .join();
        }
        target.services().setPolicy(service, Policy.DEFAULT.failover(SOURCE)).join();
        try (ServiceBalancer balancer = target.services().balancer(service, BalancerOptions.DEFAULT)) {
            Await.until(Await.TIMEOUT, Duration.ofMillis(1), "the failover of " + service, () -> {
                ServiceState state = balancer.state();
                return state != null
                        && state.instances().stream().anyMatch(one -> one.node().startsWith(SOURCE + "/"));
            });
            Instant remote = Instant.now();
            Instant noticed = target.services().resolve(ServiceQuery.of(service).every()).join().instances().stream()
                    .map(ServiceInstance::since)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            return Duration.between(noticed, remote).toNanos() / 1e6;
        }
    }

    @Override
    public void close() {
        data.close();
        regions.close();
    }
}
