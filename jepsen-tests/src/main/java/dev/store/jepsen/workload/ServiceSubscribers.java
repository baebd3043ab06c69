package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceState;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Java clients that each watch several services on their shared stream, while those services change. Their connections are also
 * reset at random, so that under every fault they resume both services that have changed and services that have not.
 */
final class ServiceSubscribers {
    private static final int CLIENTS = 3;
    private static final int SERVICES = 4;
    private static final int INSTANCES = 12;
    private static final Duration CONVERGENCE = Duration.ofMinutes(1);

    private final StableEndpoints endpoints;
    private final StoreClient writer;
    private final List<StoreClient> stores = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final ClientThreads threads = new ClientThreads();

    private record Subscriber(String service, Deque<ServiceState> states) {}

    ServiceSubscribers(List<Node> nodes, StoreClient writer) {
        this.endpoints = new StableEndpoints(nodes);
        this.writer = writer;
    }

    void start(Random random) {
        for (int client = 0; client < CLIENTS; client++) {
            StoreClient store = endpoints.client().build();
            stores.add(store);
            for (int service = 0; service < SERVICES; service++) {
                Subscriber subscriber = new Subscriber(name(service), new ConcurrentLinkedDeque<>());
                subscribers.add(subscriber);
                store.services().watch(subscriber.service, update -> subscriber.states.add(update.state()));
            }
        }
        threads.start("service-change", 1, Duration.ofMillis(50), random, mine -> () -> change(mine));
    }

    private void change(Random mine) {
        if (mine.nextInt(10) == 0) {
            endpoints.reset(mine);
        }
        // The first service changes most often.
        String service = name(mine.nextInt(1 + mine.nextInt(SERVICES)));
        String id = "w" + mine.nextInt(INSTANCES);
        if (mine.nextInt(3) == 0) {
            var _ = Cancellations.resultOf(writer.services().deregister(service, "machine", id));
        } else {
            Registration registration = Registration.of(service, "machine", id)
                    .address("10.0.0.1")
                    .weight(1 + mine.nextInt(1_000))
                    .persistent();
            var _ = Cancellations.resultOf(writer.services().register(registration));
        }
    }

    void stopChanges() {
        threads.close();
    }

    /** Gives the subscribers time to catch up, and records their states together with the true one. */
    void finish(OperationRecorder calls) {
        long deadline = System.nanoTime() + CONVERGENCE.toNanos();
        for (Subscriber subscriber : subscribers) {
            Await.until(Await.TIMEOUT, "the final state of " + subscriber.service, () -> {
                String truth = describe(read(writer, subscriber.service));
                List<ServiceState> seen = List.copyOf(subscriber.states);
                boolean converged =
                        !seen.isEmpty() && describe(seen.get(seen.size() - 1)).equals(truth);
                if (!converged && System.nanoTime() - deadline < 0) {
                    return false;
                }
                calls.note(
                        "service-subscription",
                        seen.stream()
                                .map(state ->
                                        List.<Object>of(state.revision(), state.lastChangeRevision(), describe(state)))
                                .toList(),
                        Map.of("key", subscriber.service, "truth", truth));
                return true;
            });
        }
    }

    static ServiceState read(StoreClient store, String service) {
        return Await.value(
                Await.TIMEOUT,
                "a read of " + service,
                () -> Cancellations.resultOf(store.services()
                        .resolve(ServiceQuery.of(service).every().linearizable())));
    }

    private static String describe(ServiceState state) {
        return state.instances().stream()
                .map(instance -> instance.id() + "=" + instance.weight())
                .toList()
                .toString();
    }

    private static String name(int service) {
        return "watched-" + service;
    }

    void disconnect() {
        try (endpoints) {
            stores.forEach(StoreClient::close);
        }
    }
}
