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
import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Node;
import dev.store.jepsen.cluster.StableEndpoints;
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
public final class ApplicationWorkload extends ClientsWorkload {
    private static final int APPLICATIONS = 4;
    private static final String LOCK = "application";
    private static final Duration LOCK_TTL = Duration.ofSeconds(10);
    private static final Duration TOLD = Duration.ofSeconds(90);

    private final StableEndpoints fronts;
    private final List<Application> applications = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger ports = new AtomicInteger(1_000);
    /** The port that each application registered last. */
    private final TreeMap<String, Integer> registered = new TreeMap<>();

    private final Clients owners = new Clients();
    private final Clients fickle = new Clients();
    private final Wishes wishes = new Wishes();

    public ApplicationWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, Crowd.of("application", APPLICATIONS, 15));
        this.fronts = new StableEndpoints(nodes);
    }

    @Override
    public void start() {
        for (int i = 0; i < APPLICATIONS; i++) {
            applications.add(new Application("app-" + i, fronts.client().build()));
        }
        super.start();
        AtomicInteger owner = new AtomicInteger();
        owners.start("lock-owner", APPLICATIONS, Duration.ofMillis(20), random, mine -> {
            Application application = applications.get(owner.getAndIncrement());
            StoreCalls calls = new StoreCalls(recorder);
            return () -> own(application, calls, mine);
        });
        AtomicInteger hesitating = new AtomicInteger();
        fickle.start("fickle", APPLICATIONS, Duration.ofMillis(100), random, mine -> {
            Application application = applications.get(hesitating.getAndIncrement());
            return () -> wishes.turn(application.store(), mine);
        });
    }

    @Override
    Runnable client(Random mine) {
        Application application = applications.get(next.getAndIncrement());
        StoreCalls calls = new StoreCalls(recorder);
        return () -> turn(application, calls, mine);
    }

    @Override
    public void close() {
        super.close();
        owners.close();
        fickle.close();
    }

    @Override
    public void finish() {
        StoreCalls calls = new StoreCalls(recorder);
        for (Application application : applications) {
            Await.until(TOLD, "the final write by " + application.name(), () -> add(application, calls)
                    .isPresent());
            Await.until(TOLD, "the final publication by " + application.name(), () -> publish(application, calls)
                    .isPresent());
            Await.until(TOLD, "the final registration by " + application.name(), () -> register(application, calls));
        }
        Application asked = applications.get(0);
        List<Object> elements = Await.value(TOLD, "the final read", () -> read(asked, calls));
        String content = asked.store().config().get(Application.ENTRY).join().text();
        for (Application application : applications) {
            String name = application.name();
            // Read the set again on each poll, because a write whose response was lost may still take effect.
            Await.until(TOLD, elements.size() + " elements at " + name, () -> application
                    .elements()
                    .equals(elements(asked)));
            Await.until(TOLD, "configuration " + content + " at " + name, () -> application
                    .content()
                    .equals(content));
            Await.until(TOLD, "instances " + registered + " at " + name, () -> application
                    .instances()
                    .equals(registered));
            calls.note("saw-elements", application.events(), Map.of("snapshots", application.snapshots()));
            calls.note("saw-versions", application.versions(), Map.of("key", Application.ENTRY));
        }
        wishes.awaitNothing(applications.stream().map(Application::store).toList(), TOLD);
    }

    @Override
    public void disconnect() {
        try (fronts) {
            applications.forEach(Application::close);
        }
    }

    private void turn(Application application, StoreCalls calls, Random mine) {
        int what = mine.nextInt(100);
        if (what < 5) {
            Optional<List<Object>> unused = read(application, calls);
        } else if (what < 20) {
            Optional<Published> unused = publish(application, calls);
        } else if (what < 22) {
            boolean unused = register(application, calls);
        } else {
            Optional<PutAnswer> unused = add(application, calls);
        }
    }

    private Optional<PutAnswer> add(Application application, StoreCalls calls) {
        long element = numbers.incrementAndGet();
        return calls.call(
                "add",
                element,
                Map.of(),
                () -> application.store().kv().put(Application.PREFIX + element, application.name()),
                answer -> Caller.Answer.at(element, answer.revision()));
    }

    private Optional<List<Object>> read(Application application, StoreCalls calls) {
        return calls.call(
                "read-set",
                null,
                Map.of(),
                () -> CompletableFuture.completedFuture(elements(application)),
                found -> Caller.Answer.of(found, Map.of()));
    }

    private static List<Object> elements(Application application) {
        List<Long> found = new ArrayList<>();
        try (EntryStream entries = application.store().kv().stream(Keys.prefix(Application.PREFIX))) {
            for (Entry entry : entries) {
                found.add(Long.parseLong(entry.key().utf8().substring(Application.PREFIX.length())));
            }
        }
        return found.stream().sorted().map(Object.class::cast).toList();
    }

    private Optional<Published> publish(Application application, StoreCalls calls) {
        String content = "content " + numbers.incrementAndGet();
        return calls.call(
                "publish",
                content,
                Map.of("key", Application.ENTRY),
                () -> application.store().config().publish(Draft.of(Application.ENTRY, content)),
                published -> Caller.Answer.of(
                        null, Map.of("version", published.first().version(), "revision", published.revision())));
    }

    /** Registers a new port. If the outcome is unknown, the next registration settles it. */
    private boolean register(Application application, StoreCalls calls) {
        int port = ports.incrementAndGet();
        boolean done = calls.call(
                        "register",
                        (long) port,
                        Map.of("key", application.name()),
                        () -> application.register(port),
                        instance -> Caller.Answer.of(null, Map.of()))
                .isPresent();
        synchronized (registered) {
            registered.put(application.name(), port);
        }
        return done;
    }

    /** Holds the lock for a while, and periodically verifies that it still holds it. */
    private void own(Application application, StoreCalls calls, Random mine) {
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
                held -> Caller.Answer.of(held.token(), Map.of("token", held.token())));
        if (granted.isEmpty()) {
            return;
        }
        HeldLock held = granted.get();
        int looks = mine.nextInt(8);
        for (int i = 0; i < looks && !held.lost().isDone(); i++) {
            Await.sleep(Duration.ofMillis(250));
            Optional<Boolean> unused = calls.call(
                    "verify",
                    held.token(),
                    key,
                    () -> application.store().locks().verify(LOCK, held.token()),
                    holds -> Caller.Answer.of(holds, Map.of()));
        }
        if (held.lost().isDone()) {
            calls.note("lost-lock", held.token(), key);
        }
        Optional<Long> unused = calls.call(
                "unlock",
                held.token(),
                key,
                () -> held.unlock().thenApply(done -> held.token()),
                token -> Caller.Answer.of(token, Map.of()));
    }
}
