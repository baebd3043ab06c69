package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code registry} workload: service instances register, send heartbeats for a while, stop, and must then become
 * unhealthy.
 *
 * <p>The history records each instance as a lease, with its registration, last heartbeat and expiry. Other
 * registrations are cancelled while in flight, and must not leave an instance behind. A {@link HealthyFleet} and
 * {@link ServiceSubscribers} run alongside.
 */
public final class RegistryWorkload extends AbstractWorkload {
    private static final int CLIENTS = 16;
    private static final int STORES = 4;
    private static final String CANCELLED_SERVICE = "given-up";

    private final StableEndpoints endpoints;
    private final StoreClient[] stores = new StoreClient[STORES];
    private final HealthyFleet healthy;
    private final ServiceSubscribers subscribers;
    private final AtomicLong numbers = new AtomicLong();
    private final Queue<RegisteredInstance> unwanted = new ConcurrentLinkedQueue<>();
    private final Queue<String> doubtful = new ConcurrentLinkedQueue<>();
    private final Map<String, String> endings = new ConcurrentHashMap<>();

    public RegistryWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("registry", CLIENTS, 20));
        this.endpoints = new StableEndpoints(nodes);
        for (int i = 0; i < STORES; i++) {
            stores[i] = endpoints.client().build();
        }
        healthy = new HealthyFleet(List.of(stores), recorder);
        subscribers = new ServiceSubscribers(nodes, stores[0]);
    }

    @Override
    public void prepare() {
        healthy.register();
    }

    @Override
    public void start() {
        subscribers.start(random);
        super.start();
    }

    @Override
    public void close() {
        try {
            super.close();
        } finally {
            subscribers.stopChanges();
        }
    }

    @Override
    Runnable client(Random mine) {
        OperationRecorder calls = new OperationRecorder(recorder);
        HistoryRecorder.Worker observer = recorder.worker();
        return () -> {
            if (mine.nextInt(4) == 0) {
                registerAndCancel(store(mine), mine);
            } else {
                live(calls, observer, mine);
            }
        };
    }

    private StoreClient store(Random mine) {
        return stores[mine.nextInt(STORES)];
    }

    private void live(OperationRecorder calls, HistoryRecorder.Worker observer, Random mine) {
        StoreClient store = store(mine);
        String id = "i" + numbers.incrementAndGet();
        long ttl = 1_500L + mine.nextInt(2_000);
        // Use one service per instance. Protection keeps the last instances of a service that loses most of them at
        // once.
        String service = "service-" + id;
        Registration registration = Registration.of(service, "machine", id)
                .address("10.0.0.1")
                .port("grpc", 9_000)
                .ttl(Duration.ofMillis(ttl));
        Map<String, Object> facts = Map.of("key", "instance/" + id);
        if (register("lease-grant", store, registration, ttl, calls, facts).isEmpty()) {
            return;
        }
        // The client sends heartbeats meanwhile.
        Await.sleep(Duration.ofMillis(mine.nextInt((int) (2 * ttl))));
        // Register again, so that the time of the last renewal is in the history.
        RegisteredInstance last = Await.value(
                Await.TIMEOUT,
                "the final renewal of instance " + id,
                () -> register("lease-keepalive", store, registration, ttl, calls, facts));
        last.letGo();
        observer.invoke("lease-gone", null, facts);
        Await.until(Await.TIMEOUT, "the expiry of instance " + id, () -> !passes(store(mine), service));
        observer.ok(null, Map.of());
        Optional<Boolean> _ = calls.call(
                "deregister",
                null,
                Map.of(),
                last::deregister,
                found -> RandomNodeClient.Completion.of(found, Map.of()));
    }

    private static Optional<RegisteredInstance> register(
            String f,
            StoreClient store,
            Registration registration,
            long ttl,
            OperationRecorder calls,
            Map<String, Object> facts) {
        return calls.call(
                f,
                ttl,
                facts,
                () -> store.services().register(registration),
                done -> RandomNodeClient.Completion.of(ttl, Map.of()));
    }

    private static boolean passes(StoreClient store, String service) {
        return Cancellations.resultOf(store.services()
                        .resolve(ServiceQuery.of(service).every().linearizable()))
                .map(state -> state.instances().stream().anyMatch(instance -> instance.health() == Health.PASSING))
                .orElse(true);
    }

    /** Registers an instance and cancels the request. The instance is persistent, so a leak would never expire. */
    private void registerAndCancel(StoreClient store, Random mine) {
        String id = "g" + numbers.incrementAndGet();
        Registration registration = Registration.of(CANCELLED_SERVICE, "machine", id)
                .address("10.0.0.1")
                .persistent();
        CompletableFuture<RegisteredInstance> pending =
                Cancellations.maybeAbandon(1, store.services().register(registration), mine);
        // Registrations that completed before the cancellation are deregistered at the end.
        Cancellations.resultOf(pending).ifPresent(unwanted::add);
        Throwable failure = pending.handle((done, thrown) -> thrown).join();
        endings.put(id, failure == null ? "succeeded" : failure.toString());
        if (failure instanceof StoreException told && told.code().outcome() == ErrorCode.Outcome.UNKNOWN) {
            // The request failed before the cancellation, and the error said that it may have taken effect.
            doubtful.add(id);
        }
    }

    /** The remaining instances, each with the outcome of its registration request. Empty if the query fails. */
    private Optional<List<String>> left() {
        return Cancellations.resultOf(stores[0]
                        .services()
                        .resolve(ServiceQuery.of(CANCELLED_SERVICE).every().linearizable()))
                .map(state -> state.instances().stream()
                        .map(instance -> instance.id() + ": " + endings.get(instance.id()))
                        .toList());
    }

    @Override
    public void finish() {
        healthy.recordHealth();
        subscribers.finish(new OperationRecorder(recorder));
        for (RegisteredInstance instance : unwanted) {
            Await.until(
                    Await.TIMEOUT,
                    "a response to a deregistration",
                    () -> Cancellations.resultOf(instance.deregister()).isPresent());
        }
        for (String id : doubtful) {
            Await.value(
                    Await.TIMEOUT,
                    "a response to a deregistration",
                    () -> Cancellations.resultOf(stores[0].services().deregister(CANCELLED_SERVICE, "machine", id)));
        }
        try {
            Await.until(
                    Await.TIMEOUT,
                    "the removal of all instances whose registration was cancelled",
                    () -> left().filter(List::isEmpty).isPresent());
        } catch (HarnessException e) {
            throw new HarnessException(
                    e.getMessage() + "; remaining: "
                            + left().map(Object::toString).orElse("no response"),
                    e);
        }
    }

    @Override
    public void disconnect() {
        try (endpoints) {
            subscribers.disconnect();
            for (StoreClient store : stores) {
                store.close();
            }
        }
    }
}
