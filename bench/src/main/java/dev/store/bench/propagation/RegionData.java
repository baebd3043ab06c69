package dev.store.bench.propagation;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Release;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.Port;
import dev.store.api.v1.RegionSelection;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.RegisterResponse;
import dev.store.api.v1.ResolveRequest;
import dev.store.bench.load.Connections;
import dev.store.bench.load.Preload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The bulk data of a source region: configuration entries of 1 KiB, and instances that send a heartbeat every 5 s. */
final class RegionData implements AutoCloseable {
    private static final String NAME = "bulk";
    static final RegionSelection SELECTION = RegionSelection.newBuilder()
            .addServices(NAME + "-*")
            .addGroups(NAME)
            .build();

    private static final int INSTANCES_PER_SERVICE = 20;
    private static final int HEARTBEATS_PER_REQUEST = 1_000;
    private static final int ENTRIES_PER_RELEASE = 50;

    /** Longer than the loading takes on a busy machine. */
    private static final Duration TTL = Duration.ofMinutes(10);

    private final Connections connections;
    private final int instances;
    private final int entries;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong heartbeats = new AtomicLong();

    RegionData(List<String> endpoints, int instances, int entries) {
        this.connections = new Connections(endpoints, endpoints.size(), 1);
        this.instances = instances;
        this.entries = entries;
    }

    void load(StoreClient source) {
        for (int first = 0; first < entries; first += ENTRIES_PER_RELEASE) {
            Draft[] drafts = IntStream.range(first, Math.min(entries, first + ENTRIES_PER_RELEASE))
                    .mapToObj(i -> Draft.of(NAME + "/" + i + ".yaml", "id: " + i + "\ntext: " + "x".repeat(1_008)))
                    .toArray(Draft[]::new);
            source.config().publish(Release.of(drafts)).join();
        }
        Preload.run(
                instances,
                (first, last) -> CompletableFuture.allOf(LongStream.range(first, last)
                        .mapToObj(i -> register(ref((int) i), TTL))
                        .toArray(CompletableFuture[]::new)));
        // The first heartbeat of an instance is written to the log.
        sendHeartbeats();
        var _ = timer.scheduleAtFixedRate(this::sendHeartbeats, 5, 5, TimeUnit.SECONDS);
    }

    private static InstanceRef ref(int number) {
        return InstanceRef.newBuilder()
                .setService(NAME + "-" + number / INSTANCES_PER_SERVICE)
                .setNode("host-" + number % 500)
                .setId(Integer.toString(number))
                .build();
    }

    private CompletableFuture<RegisterResponse> register(InstanceRef ref, Duration ttl) {
        return connections.request(0, DiscoveryGrpc.getRegisterMethod(), registration(ref, ttl), Duration.ofMinutes(2));
    }

    /** An ephemeral instance. Unlike with the Java client, nothing sends its heartbeats by itself. */
    static RegisterRequest registration(InstanceRef ref, Duration ttl) {
        return RegisterRequest.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setService(ref.getService())
                        .setNode(ref.getNode())
                        .setId(ref.getId())
                        .setAddress("127.0.0.1")
                        .addPorts(Port.newBuilder().setName("http").setNumber(8080))
                        .setVersion("1.0.0")
                        .setZone("zone-1")
                        .setTtlMs(ttl.toMillis()))
                .build();
    }

    private void sendHeartbeats() {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int first = 0; first < instances; first += HEARTBEATS_PER_REQUEST) {
            HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder();
            IntStream.range(first, Math.min(instances, first + HEARTBEATS_PER_REQUEST))
                    .forEach(i -> request.addRefs(ref(i)));
            sent.add(connections
                    .request(sent.size(), DiscoveryGrpc.getHeartbeatMethod(), request.build(), Duration.ofMinutes(2))
                    .thenAccept(response -> heartbeats.addAndGet(response.getOutcomesList().stream()
                            .filter(outcome -> outcome == HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE)
                            .count())));
        }
        sent.forEach(CompletableFuture::join);
    }

    /** The number of heartbeats that the source has accepted. */
    long heartbeats() {
        return heartbeats.get();
    }

    /** Throws unless the target has all entries and instances. */
    void requireCopied(StoreClient target, String region) {
        int copiedEntries = target.config().list(NAME).join().size();
        int copiedInstances = 0;
        for (int first = 0; first < instances; first += INSTANCES_PER_SERVICE) {
            ResolveRequest request = ResolveRequest.newBuilder()
                    .setService(ref(first).getService())
                    .setFromRegion(region)
                    .build();
            copiedInstances += target.calls()
                    .repeatable(DiscoveryGrpc.getResolveMethod(), request, response -> response.getHeader())
                    .join()
                    .getInstancesCount();
        }
        if (copiedEntries != entries || copiedInstances != instances) {
            throw new IllegalStateException("the copy has %d entries and %d instances (expected: %d and %d)"
                    .formatted(copiedEntries, copiedInstances, entries, instances));
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        connections.close();
    }
}
