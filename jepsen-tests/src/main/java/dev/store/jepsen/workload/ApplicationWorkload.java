package dev.store.jepsen.workload;

import dev.store.api.client.Bytes;
import dev.store.api.client.Entry;
import dev.store.api.client.EntryStream;
import dev.store.api.client.Keys;
import dev.store.api.client.PutAnswer;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Published;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code application} workload: applications that use all features of the Java client and keep running through
 * every fault, including restores. At the end each must converge on the cluster's state, so a silently missed update
 * causes a timeout.
 */
public final class ApplicationWorkload extends AbstractWorkload {
    private static final int APPLICATIONS = 4;
    private static final String LOCK = "application";
    private static final Duration LOCK_TTL = Duration.ofSeconds(10);
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(90);

    private final StableEndpoints endpoints;
    private final List<SimulatedApplication> applications = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger ports = new AtomicInteger(1_000);
    /** The port that each application registered last. */
    private final TreeMap<String, Integer> registered = new TreeMap<>();

    private final ClientThreads owners = new ClientThreads();
    private final ClientThreads cancellers = new ClientThreads();
    private final AbandonedRequests abandonedRequests = new AbandonedRequests();

    public ApplicationWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("application", APPLICATIONS, 15));
        this.endpoints = new StableEndpoints(nodes);
    }

    @Override
    public void start() {
        for (int i = 0; i < APPLICATIONS; i++) {
            applications.add(
                    new SimulatedApplication("app-" + i, endpoints.client().build()));
        }
        super.start();
        AtomicInteger owner = new AtomicInteger();
        owners.start("lock-owner", APPLICATIONS, Duration.ofMillis(20), random, mine -> {
            SimulatedApplication application = applications.get(owner.getAndIncrement());
            OperationRecorder calls = new OperationRecorder(recorder);
            return () -> own(application, calls, mine);
        });
        AtomicInteger nextCanceller = new AtomicInteger();
        cancellers.start("fickle", APPLICATIONS, Duration.ofMillis(100), random, mine -> {
            SimulatedApplication application = applications.get(nextCanceller.getAndIncrement());
            return () -> abandonedRequests.turn(application.store(), mine);
        });
    }

    @Override
    Runnable client(Random mine) {
        SimulatedApplication application = applications.get(next.getAndIncrement());
        OperationRecorder calls = new OperationRecorder(recorder);
        return () -> turn(application, calls, mine);
    }

    @Override
    public void close() {
        super.close();
        owners.close();
        cancellers.close();
    }

    @Override
    public void finish() {
        OperationRecorder calls = new OperationRecorder(recorder);
        for (SimulatedApplication application : applications) {
            Await.until(
                    CONVERGENCE_TIMEOUT,
                    "the final write by " + application.name(),
                    () -> add(application, calls).isPresent());
            Await.until(
                    CONVERGENCE_TIMEOUT,
                    "the final publication by " + application.name(),
                    () -> publish(application, calls).isPresent());
            Await.until(
                    CONVERGENCE_TIMEOUT,
                    "the final registration by " + application.name(),
                    () -> register(application, calls));
        }
        SimulatedApplication asked = applications.get(0);
        List<Object> elements = Await.value(CONVERGENCE_TIMEOUT, "the final read", () -> read(asked, calls));
        String content =
                asked.store().config().get(SimulatedApplication.ENTRY).join().text();
        for (SimulatedApplication application : applications) {
            String name = application.name();
            // Read the set again on each poll, because a write whose response was lost may still take effect.
            Await.until(
                    CONVERGENCE_TIMEOUT,
                    elements.size() + " elements at " + name,
                    () -> application.elements().equals(elements(asked)));
            Await.until(
                    CONVERGENCE_TIMEOUT,
                    "configuration " + content + " at " + name,
                    () -> application.content().equals(content));
            Await.until(
                    CONVERGENCE_TIMEOUT,
                    "instances " + registered + " at " + name,
                    () -> application.instances().equals(registered));
            calls.note("saw-elements", application.events(), Map.of("snapshots", application.snapshots()));
            calls.note("saw-versions", application.versions(), Map.of("key", SimulatedApplication.ENTRY));
        }
        abandonedRequests.awaitReleased(
                applications.stream().map(SimulatedApplication::store).toList(), CONVERGENCE_TIMEOUT);
    }

    @Override
    public void disconnect() {
        try (endpoints) {
            applications.forEach(SimulatedApplication::close);
        }
    }

    private void turn(SimulatedApplication application, OperationRecorder calls, Random mine) {
        int what = mine.nextInt(100);
        if (what < 5) {
            Optional<List<Object>> _ = read(application, calls);
        } else if (what < 20) {
            Optional<Published> _ = publish(application, calls);
        } else if (what < 22) {
            boolean _ = register(application, calls);
        } else {
            Optional<PutAnswer> _ = add(application, calls);
        }
    }

    private Optional<PutAnswer> add(SimulatedApplication application, OperationRecorder calls) {
        long element = numbers.incrementAndGet();
        return calls.call(
                "add",
                element,
                Map.of(),
                () -> application.store().kv().put(SimulatedApplication.PREFIX + element, application.name()),
                response -> RandomNodeClient.Completion.at(element, response.revision()));
    }

    private Optional<List<Object>> read(SimulatedApplication application, OperationRecorder calls) {
        return calls.call(
                "read-set",
                null,
                Map.of(),
                () -> CompletableFuture.completedFuture(elements(application)),
                found -> RandomNodeClient.Completion.of(found, Map.of()));
    }

    private static List<Object> elements(SimulatedApplication application) {
        List<Long> found = new ArrayList<>();
        try (EntryStream entries = application.store().kv().stream(Keys.prefix(SimulatedApplication.PREFIX))) {
            for (Entry entry : entries) {
                found.add(Long.parseLong(entry.key().utf8().substring(SimulatedApplication.PREFIX.length())));
            }
        }
        return found.stream().sorted().map(Object.class::cast).toList();
    }

    private Optional<Published> publish(SimulatedApplication application, OperationRecorder calls) {
        String content = "content " + numbers.incrementAndGet();
        return calls.call(
                "publish",
                content,
                Map.of("key", SimulatedApplication.ENTRY),
                () -> application.store().config().publish(Draft.of(SimulatedApplication.ENTRY, content)),
                published -> RandomNodeClient.Completion.of(
                        null, Map.of("version", published.first().version(), "revision", published.revision())));
    }

    /** Registers a new port. If the outcome is unknown, the next registration settles it. */
    private boolean register(SimulatedApplication application, OperationRecorder calls) {
        int port = ports.incrementAndGet();
        boolean done = calls.call(
                        "register",
                        (long) port,
                        Map.of("key", application.name()),
                        () -> application.register(port),
                        instance -> RandomNodeClient.Completion.of(null, Map.of()))
                .isPresent();
        synchronized (registered) {
            registered.put(application.name(), port);
        }
        return done;
    }

    /** Holds the lock for a while, and periodically verifies that it still holds it. */
    private void own(SimulatedApplication application, OperationRecorder calls, Random mine) {
        Map<String, Object> key = Map.of("key", LOCK);
        Optional<HeldLock> granted = calls.call(
                "lock",
                application.name(),
                key,
                () -> application
                        .store()
                        .locks()
                        .lock(LockSpec.exclusive(LOCK)
                                .value(Bytes.of(application.name()))
                                .ttl(LOCK_TTL)
                                .atMost(Duration.ofSeconds(5))),
                held -> RandomNodeClient.Completion.of(held.token(), Map.of("token", held.token())));
        if (granted.isEmpty()) {
            return;
        }
        HeldLock held = granted.get();
        int looks = mine.nextInt(8);
        for (int i = 0; i < looks && !held.lost().isDone(); i++) {
            Await.sleep(Duration.ofMillis(250));
            Optional<Boolean> _ = calls.call(
                    "verify",
                    held.token(),
                    key,
                    () -> application.store().locks().verify(LOCK, held.token()),
                    holds -> RandomNodeClient.Completion.of(holds, Map.of()));
        }
        if (held.lost().isDone()) {
            calls.note("lost-lock", held.token(), key);
        }
        Optional<Long> _ = calls.call(
                "unlock",
                held.token(),
                key,
                () -> held.unlock().thenApply(done -> held.token()),
                token -> RandomNodeClient.Completion.of(token, Map.of()));
    }
}
