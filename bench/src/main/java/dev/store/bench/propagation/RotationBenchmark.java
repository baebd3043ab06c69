package dev.store.bench.propagation;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Identity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Measures how soon a rotated secret reaches the resolving subscribers of all entries that use it. */
public final class RotationBenchmark implements AutoCloseable {
    private static final String SECRET = "vault/db.yaml";
    private static final String GROUP = "apps";
    private static final int TIMEOUT_SECONDS = 60;

    private final List<StoreClient> clients = new ArrayList<>();
    private final int entries;

    /** Gets a permit for each delivery of the current password. */
    private final Semaphore deliveries = new Semaphore(0);

    private volatile String password = "";
    private int rotations;

    /** Connects to the nodes in turn, and publishes the secret and the entries that use it. */
    public RotationBenchmark(List<String> endpoints, int connections, int entries) {
        this.entries = entries;
        for (int i = 0; i < connections; i++) {
            clients.add(StoreClient.connect(endpoints.get(i % endpoints.size())));
        }
        rotate();
        for (int i = 0; i < entries; i++) {
            publish(Draft.of(entry(i), "name: app-" + i + "\npool: 10\npassword: \"${" + SECRET + ":password}\"\n"));
        }
    }

    private static String entry(int number) {
        return GROUP + "/" + number + ".yaml";
    }

    /** Returns the delays until the last delivery, if each entry has this many subscribers of its own. */
    public PropagationDelay withSubscribersPerEntry(int subscribers, int times) throws InterruptedException {
        List<ConfigPlan> plans = new ArrayList<>();
        for (int i = 0; i < subscribers * entries; i++) {
            plans.add(plan(i).entry(entry(i / subscribers)));
        }
        return measure(plans, subscribers * entries, times);
    }

    /** Returns the delays until the last delivery, if this many subscribers each follow all entries. */
    public PropagationDelay withGroupSubscribers(int subscribers, int times) throws InterruptedException {
        List<ConfigPlan> plans = new ArrayList<>();
        for (int i = 0; i < subscribers; i++) {
            plans.add(plan(i).group(GROUP));
        }
        return measure(plans, subscribers * entries, times);
    }

    private ConfigPlan plan(int number) {
        return clients.get(number % clients.size()).config().follow().resolved().as(Identity.of("instance-" + number));
    }

    private PropagationDelay measure(List<ConfigPlan> plans, int expected, int times) throws InterruptedException {
        List<ConfigSubscriber> subscribers =
                plans.stream().map(plan -> plan.start(this::count)).toList();
        try {
            await(expected);
            subscribers.stream().map(ConfigSubscriber::begun).forEach(CompletableFuture::join);
            List<Double> millis = new ArrayList<>();
            for (int i = 0; i < times; i++) {
                long begun = System.nanoTime();
                rotate();
                await(expected);
                millis.add((System.nanoTime() - begun) / 1e6);
            }
            Collections.sort(millis);
            return new PropagationDelay(millis);
        } finally {
            subscribers.forEach(ConfigSubscriber::close);
        }
    }

    private void count(ConfigChange change) {
        if (change.version().text().contains(password)) {
            deliveries.release();
        }
    }

    private void await(int expected) throws InterruptedException {
        if (!deliveries.tryAcquire(expected, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("only " + deliveries.availablePermits() + " of " + expected
                    + " deliveries arrived within " + TIMEOUT_SECONDS + " s");
        }
    }

    private void rotate() {
        rotations++;
        String next = "\"password-" + rotations + "\"";
        password = next;
        publish(Draft.of(SECRET, "password: " + next).secret());
    }

    private void publish(Draft draft) {
        clients.get(0).config().publish(draft.as(ConfigFormat.YAML)).join();
    }

    @Override
    public void close() {
        clients.forEach(StoreClient::close);
    }
}
