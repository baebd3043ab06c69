package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Registration;
import dev.store.harness.Await;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Instances that send heartbeats throughout a run, and so must never expire. The history gets their state before and after
 * the faults. It includes the time of the last change of health, so an expiry shows even if a heartbeat has revived the instance.
 */
final class HealthyFleet {
    private static final String SERVICE = "healthy";
    private static final int INSTANCES = 120;
    private static final Duration TTL = Duration.ofSeconds(15);

    private final List<StoreClient> stores;
    private final OperationRecorder calls;

    HealthyFleet(List<StoreClient> stores, HistoryRecorder recorder) {
        this.stores = stores;
        this.calls = new OperationRecorder(recorder);
    }

    void register() {
        for (int i = 0; i < INSTANCES; i++) {
            StoreClient store = stores.get(i % stores.size());
            Registration registration = Registration.of(SERVICE, "machine", "h" + i)
                    .address("10.0.0.1")
                    .ttl(TTL);
            Await.value(
                    Await.TIMEOUT,
                    "a registration",
                    () -> Cancellations.resultOf(store.services().register(registration)));
        }
        recordHealth();
    }

    void recordHealth() {
        List<String> health = ServiceSubscribers.read(stores.get(0), SERVICE).instances().stream()
                .map(instance -> instance.id() + " " + instance.health() + " since " + instance.since())
                .toList();
        calls.note("healthy-instances", health, Map.of("key", SERVICE));
    }
}
