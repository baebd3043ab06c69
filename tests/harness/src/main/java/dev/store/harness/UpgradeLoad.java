package dev.store.harness;

import dev.store.api.client.EntryStream;
import dev.store.api.client.Keys;
import dev.store.api.client.KvClient;
import dev.store.api.client.Lease;
import dev.store.api.client.Op;
import dev.store.api.client.StoreClient;
import dev.store.api.client.WatchEvent;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The application that runs throughout an upgrade, as a process with the previous release's client. It uses keys, a watch,
 * leases, locks, configuration and services, and exits with 1 as soon as a call fails or a result is wrong.
 *
 * <p>The argument is a file whose creation ends the load. The environment configures the client.
 */
final class UpgradeLoad implements WatchListener {
    /** The line that is printed after each round. */
    static final String ROUND = "round completed";

    /** The line that is printed after the final checks. */
    static final String PASSED = "nothing was lost";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final String ENTRY = "load/app.yaml";

    private final StoreClient store;
    private final List<Long> acknowledged = new ArrayList<>();
    private final List<Long> watched = new CopyOnWriteArrayList<>();
    private final AtomicLong receivedVersion = new AtomicLong(1);
    private long lastToken;

    private UpgradeLoad(StoreClient store) {
        this.store = store;
    }

    public static void main(String[] arguments) {
        try {
            new UpgradeLoad(StoreClient.builder()
                            .environment(System.getenv())
                            .timeout(TIMEOUT)
                            .build())
                    .run(Path.of(arguments[0]));
        } catch (InterruptedException | RuntimeException e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.out.println(PASSED);
        System.exit(0);
    }

    private void run(Path stop) throws InterruptedException {
        KvClient kv = store.kv();
        Lease lease = store.leases().open(TIMEOUT).join();
        long first = kv.put(Op.put("load/leased", "x").lease(lease.id())).join().revision();
        HeldLock held =
                store.locks().lock(LockSpec.exclusive("held").ttl(TIMEOUT)).join();
        store.services().register(instance("lasting")).join();
        store.watch().prefix("load/keys/").from(first).start(this);
        subscribe();

        for (int round = 1; !Files.exists(stop); round++) {
            writeUnderLock("load/keys/" + round);
            publish("n: " + round).join();
            refused(ErrorCode.SCHEMA_VIOLATED, publish("n: text"));
            useLeasesAndServices();
            System.out.println(ROUND);
            Await.sleep(PAUSE);
        }

        Await.until(TIMEOUT, "all events", () -> watched.size() >= acknowledged.size());
        Await.until(TIMEOUT, "all versions", () -> receivedVersion.get() == acknowledged.size() + 1);
        check(watched.equals(acknowledged), "watched " + watched + " (expected: " + acknowledged + ")");
        List<Long> stored = new ArrayList<>();
        try (EntryStream entries = kv.stream(Keys.prefix("load/keys/"))) {
            entries.forEach(entry -> stored.add(entry.modRevision()));
        }
        check(stored.containsAll(acknowledged), "stored " + stored + " (expected: " + acknowledged + ")");
        check(!lease.lost().isDone() && kv.get("load/leased").join().utf8().isPresent(), "the lease was lost");
        check(
                !held.lost().isDone()
                        && store.locks().verify(held.name(), held.token()).join(),
                "the lock was lost");
        check(kv.get("load/refused").join().utf8().isEmpty(), "a refused write took effect");
    }

    private void subscribe() throws InterruptedException {
        store.config()
                .schema(ENTRY, "{\"properties\": {\"n\": {\"type\": \"integer\"}}}")
                .join();
        publish("n: 0").join();
        LiveConfig live =
                store.config().follow().entry(ENTRY).as(Identity.of("load")).open();
        check(live.await(TIMEOUT), "the configuration did not arrive");
        live.onChange(change -> {
            long number = Objects.requireNonNull(change.version()).number();
            long before = receivedVersion.getAndSet(number);
            check(number == before + 1 || number == 1, "received version " + number + " after " + before);
        });
    }

    private CompletableFuture<?> publish(String content) {
        return store.config().publish(Draft.of(ENTRY, content).as(ConfigFormat.YAML));
    }

    private void writeUnderLock(String key) {
        KvClient kv = store.kv();
        HeldLock lock =
                store.locks().lock(LockSpec.exclusive("brief").ttl(TIMEOUT)).join();
        check(lock.token() > lastToken, "the fencing token did not rise");
        lastToken = lock.token();
        acknowledged.add(kv.txn(Op.txn().requireLock("brief", lastToken).then(Op.put(key, "v")))
                .join()
                .revision());
        check(kv.get(key).join().utf8().isPresent(), key + " is missing after its write");
        lock.unlock().join();
        refused(
                ErrorCode.LOCK_NOT_HELD,
                kv.txn(Op.txn().requireLock("brief", lastToken).then(Op.put("load/refused", "x"))));
    }

    private void useLeasesAndServices() {
        long expiring = store.leases().grant(Duration.ofSeconds(2)).join().id();
        long revoked = store.leases().grant(Duration.ofMinutes(10)).join().id();
        check(expiring != revoked, "two leases have the same id");
        store.kv().put(Op.put("load/brief", "x").lease(revoked)).join();
        store.leases().revoke(revoked).join();
        refused(
                ErrorCode.LEASE_NOT_FOUND,
                store.kv().put(Op.put("load/refused", "x").lease(revoked)));

        RegisteredInstance brief = store.services().register(instance("brief")).join();
        brief.drain().join();
        brief.deregister().join();
        check(
                store.services()
                                .resolve(ServiceQuery.of("lasting"))
                                .join()
                                .instances()
                                .size()
                        == 1,
                "the instance was lost");
    }

    private static Registration instance(String service) {
        return Registration.of(service, "host", "1")
                .address("127.0.0.1")
                .port("http", 1)
                .ttl(TIMEOUT);
    }

    @Override
    public void onEvents(WatchEvents batch) {
        batch.events().stream().map(WatchEvent::revision).forEach(watched::add);
    }

    /** Refusals are part of the replicated state, so both versions must agree on them. */
    private static void refused(ErrorCode expected, CompletableFuture<?> call) {
        Throwable failure = call.handle((result, error) -> error).join();
        check(
                failure != null && GrpcErrors.fromGrpc(failure).code() == expected,
                failure + " (expected: " + expected + ")");
    }

    private static void check(boolean holds, String problem) {
        if (!holds) {
            System.out.println(problem);
            System.exit(1);
        }
    }
}
