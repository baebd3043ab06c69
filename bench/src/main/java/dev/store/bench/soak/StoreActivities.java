package dev.store.bench.soak;

import dev.store.api.client.Lease;
import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.api.client.Watch;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Identity;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The workload of the Java client, over {@code store.v1}. */
final class StoreActivities {
    static final Duration TTL = Duration.ofSeconds(15);
    private static final String VALUE = "v".repeat(100);

    private final Clients clients;
    private final StoreClient store;

    StoreActivities(Clients clients) {
        this.clients = clients;
        this.store = clients.store();
    }

    /** Opens the watches and subscriptions that see every name until the client closes, and returns the activities. */
    List<Activity> open() {
        AtomicLong keyEvents = new AtomicLong();
        AtomicLong entryEvents = new AtomicLong();
        AtomicLong serviceEvents = new AtomicLong();
        store.watch().prefix("keys/").start(events -> keyEvents.incrementAndGet());
        store.config().follow().group("entries").start(change -> entryEvents.incrementAndGet());
        store.services().watchAll(update -> serviceEvents.incrementAndGet());
        return List.of(
                new Activity(
                        "keys",
                        250,
                        Activity.turnover(
                                200,
                                this::putKey,
                                number -> store.kv().delete("keys/" + number).join())),
                new Activity(
                        "entries",
                        1_000,
                        Activity.turnover(50, this::publish, number -> deleteEntry(store, entry(number)))),
                new Activity("services", 1_000, this::register),
                new Activity("locks", 2_000, this::lock),
                new Activity("namespaces", 10_000, Activity.turnover(5, this::useNamespace, this::emptyNamespace)),
                new Activity("streams", 10_000, number -> {
                    awaitEvent("the watch of all keys", keyEvents);
                    awaitEvent("the subscription to all entries", entryEvents);
                    awaitEvent("the watch of all services", serviceEvents);
                }));
    }

    private static void awaitEvent(String stream, AtomicLong events) {
        Await.until(Clients.TIMEOUT, "an event of " + stream, () -> events.getAndSet(0) > 0);
    }

    private void putKey(long number) throws Exception {
        String key = "keys/" + number;
        long revision = store.kv().put(key, VALUE).join().revision();
        CompletableFuture<Boolean> seen = new CompletableFuture<>();
        try (Watch watch = store.watch().key(key).from(revision).start(events -> seen.complete(true))) {
            await(seen);
        }
        Activity.expect(store.kv().get(key).join().utf8().orElse(""), VALUE);
    }

    private static String entry(long number) {
        return "entries/" + number + ".yaml";
    }

    private void publish(long number) throws Exception {
        Draft draft = Draft.of(entry(number), "key" + number + ": " + VALUE).as(ConfigFormat.YAML);
        CompletableFuture<Boolean> seen = new CompletableFuture<>();
        try (ConfigSubscriber subscriber = store.config()
                .follow()
                .entry(entry(number))
                .as(Identity.of("subscriber-" + number))
                .start(change -> seen.complete(true))) {
            store.config().publish(number % 4 == 0 ? draft.secret() : draft).join();
            await(seen);
        }
        if (number % 10 == 0) {
            store.config().list("entries").join();
        }
    }

    private void register(long number) throws Exception {
        String service = "job-" + number;
        try (RegisteredInstance instance = store.services()
                        .register(instance(service, number, "127.0.0.1"))
                        .join();
                ServiceBalancer balancer = store.services().balancer(service, BalancerOptions.DEFAULT)) {
            await(balancer.ready());
            Await.until(
                    Clients.TIMEOUT,
                    "an instance of " + service,
                    () -> !Objects.requireNonNull(balancer.state()).instances().isEmpty());
            balancer.pick().succeeded();
        }
    }

    private void lock(long number) {
        try (HeldLock lock = store.locks().tryLock("lock-" + number).join().orElseThrow();
                Lease lease = store.leases().open(TTL).join()) {
            store.kv().put(Op.put("leased/" + number, VALUE).lease(lease.id())).join();
        }
    }

    /** Acts as a preview environment, with its own token, client and namespace. */
    private void useNamespace(long number) {
        String name = "preview-" + number;
        String token =
                store.access().tokens().create(name, "administrator").join().secret();
        try (StoreClient preview = clients.connect(token).namespace(name)) {
            preview.kv().put(name, VALUE).join();
            preview.config().publish(Draft.of(entry(number), "key: " + VALUE)).join();
            preview.services()
                    .register(instance(name, number, "127.0.0.1"))
                    .join()
                    .letGo();
        }
    }

    private void emptyNamespace(long number) {
        String name = "preview-" + number;
        store.namespace(name).kv().delete(name).join();
        deleteEntry(store.namespace(name), entry(number));
        joinIgnoring(ErrorCode.TOKEN_NOT_FOUND, store.access().tokens().revoke(name));
    }

    static Registration instance(String service, long number, String address) {
        return Registration.of(service, "host-" + service + "-" + number, "instance-" + number)
                .address(address)
                .port("grpc", 10_000 + (int) (number % 50_000))
                .ttl(TTL);
    }

    static void deleteEntry(StoreClient client, String name) {
        joinIgnoring(ErrorCode.CONFIG_NOT_FOUND, client.config().delete(name));
    }

    static void await(CompletableFuture<?> event) throws Exception {
        event.get(Clients.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void joinIgnoring(ErrorCode code, CompletableFuture<?> call) {
        try {
            call.join();
        } catch (CompletionException e) {
            if (GrpcErrors.fromGrpc(e).code() != code) {
                throw e;
            }
        }
    }
}
