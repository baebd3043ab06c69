package dev.store.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Bytes;
import dev.store.api.client.Entry;
import dev.store.api.client.Keys;
import dev.store.api.configuration.Receipts;
import dev.store.api.locks.HeldLock;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The load under which a scenario injects its fault. Every client writes new keys, watches the keys of all clients, and competes for
 * one lock. It also keeps a lease, a registration, and subscriptions to a service, a configuration entry and an election.
 */
final class Workload implements AutoCloseable {
    /** The interval between a client's requests, which leaves CPU time for the nodes. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final Testbed bed;
    private final String name;
    private final Duration ttl;
    private final List<Request> watches;
    private final List<Request> leases;
    private final List<Request> instances;
    private final List<Request> configs;
    private final List<Request> observers;
    private final List<String> versions = new ArrayList<>();
    private final Map<String, Request> writes = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Loop> loops = new ArrayList<>();
    /** The grant that no client has started to release. */
    private final AtomicReference<@Nullable Request> holder = new AtomicReference<>();

    private final AtomicLong lastToken = new AtomicLong();
    private volatile boolean stopping;
    private volatile boolean failuresForbidden;

    private record Loop(String name, CompletableFuture<Void> done, AtomicLong successes) {}

    /** Starts the load. Leases, locks and registrations have this TTL, and must survive the fault. */
    Workload(Testbed bed, String name, Duration ttl) {
        this.bed = bed;
        this.name = name;
        this.ttl = ttl;
        publish();
        watches = bed.open("watch", name + "/data/", 0);
        leases = bed.open("lease", ttl.toMillis());
        bed.open("register", name, "CLIENT", 8080, 1, ttl.toMillis());
        instances = bed.open("instances", name);
        configs = bed.subscribe(name);
        configs.forEach(config -> config.awaitExactly(versions));
        observers = bed.open("observe", name + "-election");
        for (Driver driver : bed.drivers) {
            AtomicLong keys = new AtomicLong();
            repeat(driver + " writes", () -> write(driver, name + "/data/" + driver + keys.incrementAndGet()));
            repeat(driver + " locks", () -> lock(driver));
        }
        awaitProgress();
    }

    private void repeat(String what, BooleanSupplier step) {
        AtomicLong successes = new AtomicLong();
        Runnable loop = () -> {
            while (!stopping) {
                successes.addAndGet(step.getAsBoolean() ? 1 : 0);
                Await.sleep(INTERVAL);
            }
        };
        loops.add(new Loop(what, CompletableFuture.runAsync(loop, threads), successes));
    }

    private boolean write(Driver driver, String key) {
        Request put = driver.send("put", key, "value");
        writes.put(key, put);
        return succeeded(put);
    }

    private boolean lock(Driver driver) {
        Request lock = driver.send("lock", name, ttl.toMillis());
        try {
            lock.response();
        } catch (AssertionError e) {
            throw new AssertionError(
                    "the lock is stuck: " + bed.admin.locks().describe(name).join(), e);
        }
        if (!succeeded(lock)) {
            return false;
        }
        assertThat(holder.getAndSet(lock)).as("the other holder at %s", lock).isNull();
        assertThat(lastToken.getAndSet(lock.number())).as("%s", lock).isLessThan(lock.number());
        Request fenced = driver.send("fenced-put", name, lock.number(), name + "/fenced", driver);
        assertThat(fenced.response()).as("%s", fenced).doesNotContain("LOCK_NOT_HELD");
        boolean written = succeeded(fenced);
        holder.set(null);
        return succeeded(lock.close()) && written;
    }

    private boolean succeeded(Request request) {
        assertThat(request.succeeded() || !failuresForbidden)
                .withFailMessage(() -> request + ": " + request.response() + "\n"
                        + request.driver().log())
                .isTrue();
        return request.succeeded();
    }

    /** From now on, a call that fails also fails the scenario. */
    void forbidFailures() {
        failuresForbidden = true;
    }

    /** Publishes a version and writes a key as the administrator, which also works while the clients cannot. */
    void publish() {
        versions.add(bed.publish(name, "v" + versions.size()));
        if (versions.size() > 1) {
            bed.put(name + "/data/admin" + versions.size(), "value");
        }
    }

    /** Waits until each client has started and completed another write, and another turn with the lock. */
    void awaitProgress() {
        Map<Loop, Long> before = loops.stream()
                .collect(Collectors.toMap(loop -> loop, loop -> loop.successes().get()));
        before.forEach((loop, successes) -> Await.until(
                Request.TIMEOUT,
                "progress: " + loop.name(),
                () -> loop.successes().get() >= successes + 2
                        || loops.stream().anyMatch(any -> any.done().isDone())));
        loops.forEach(loop -> loop.done().getNow(null));
    }

    /** Stops the load, and compares what the clients have reported with the cluster's state. */
    void verify() {
        publish();
        awaitProgress();
        stopping = true;
        loops.forEach(loop -> loop.done().join());
        publish();
        List<Entry> stored =
                bed.admin.kv().range(Keys.prefix(name + "/data/")).join().entries();
        verifyWrites(stored);
        List<String> events = stored.stream()
                .sorted(Comparator.comparingLong(Entry::modRevision))
                .map(entry -> "put " + entry.key().utf8() + " " + entry.modRevision())
                .toList();
        watches.forEach(watch -> watch.awaitExactly(events));
        configs.forEach(config -> config.awaitExactly(versions));
        bed.register(name, "late", 1);
        instances.forEach(list -> list.awaitLatest(bed.instances("late")));
        try (HeldLock leader =
                bed.admin.locks().campaign(name + "-election", Bytes.of("late")).join()) {
            observers.forEach(observer -> observer.awaitLatest("leader late"));
        }
        Stream.of(watches, configs, instances, observers).flatMap(List::stream).forEach(one -> one.awaitStale(false));
        for (Request lease : leases) {
            assertThat(lease.events()).as("%s", lease).isEmpty();
            lease.driver().call("put", name + "/leased", "value", lease.number());
        }
        Await.until(Request.TIMEOUT, "all acknowledgements", () -> {
            List<Receipts.Subscriber> subscribers =
                    bed.admin.config().receipts(name + "/entry").join().subscribers();
            return subscribers.stream().filter(Receipts.Subscriber::upToDate).count() == bed.drivers.size();
        });
    }

    private void verifyWrites(List<Entry> stored) {
        assertThat(stored).as("keys that were written twice").noneMatch(entry -> entry.version() > 1);
        Map<String, Long> revisions =
                stored.stream().collect(Collectors.toMap(entry -> entry.key().utf8(), Entry::modRevision));
        writes.forEach((key, put) -> {
            if (put.succeeded()) {
                assertThat(revisions.get(key)).as("%s", put).isEqualTo(put.number());
            } else if (put.error().endsWith("definite")) {
                assertThat(revisions.get(key)).as("%s: %s", put, put.response()).isNull();
            }
        });
    }

    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
    }
}
