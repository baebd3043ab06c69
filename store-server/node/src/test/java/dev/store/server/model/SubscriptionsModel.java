package dev.store.server.model;

import dev.store.api.client.Bytes;
import dev.store.api.client.StoreClient;
import dev.store.api.client.Watch;
import dev.store.api.client.WatchEvent;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceState;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.Holder;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.Observation;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Checks that subscribers to keys, a service, an election or configuration receive every change, although connections
 * break, the server restarts and listeners fail.
 */
final class SubscriptionsModel implements Model {
    private static final int STEPS = 60;
    private static final int NAMES = 3;

    /** The true state, as the only writer knows it. */
    private final List<String> puts = new ArrayList<>();

    private final Map<String, Integer> instances = new TreeMap<>();
    private final Map<String, String> entries = new TreeMap<>();
    private final List<HeldLock> elected = new ArrayList<>();
    private String leader = "";

    /** The state that the subscribers have received. */
    private final List<String> events = new CopyOnWriteArrayList<>();

    private final Map<String, String> versions = new ConcurrentSkipListMap<>();
    private volatile Map<String, Integer> members = Map.of();
    private volatile String received = "";

    @Override
    public void play(ModelEnvironment environment, long seed) throws IOException {
        Random random = new Random(seed);
        Random failures = new Random(seed + 1);
        String name = "subscriptions" + seed;
        Path files = environment.directory("cached");
        StoreClient application = environment.shaken();
        try (Watch keys = application
                        .watch()
                        .prefix(name)
                        .from(environment.steady().lastRevision() + 1)
                        .start(news -> news.events().stream()
                                .map(WatchEvent::entry)
                                .forEach(entry -> events.add(entry.utf8())));
                ServiceWatch service = application.services().watch(name, news -> {
                    members = members(news.state());
                    failAtTimes(failures);
                });
                Observation election = application
                        .locks()
                        .observe(
                                name,
                                holder -> received = holder.map(Holder::value)
                                        .map(Bytes::utf8)
                                        .orElse(""));
                ConfigSubscriber configuration = application
                        .config()
                        .follow()
                        .group(name)
                        .cachedIn(files)
                        .start(change -> {
                            if (change.version().deleted()) {
                                versions.remove(change.name().name());
                            } else {
                                versions.put(
                                        change.name().name(), change.version().text());
                            }
                            failAtTimes(failures);
                        })) {
            configuration.begun().join();
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(10) == 0) {
                    environment.drop();
                }
                if (step == STEPS / 2) {
                    environment.restart();
                }
                change(environment.steady(), name, step, random);
            }
            TestCluster.await("all of " + puts + ", received " + events, () -> events.size() >= puts.size());
            Model.expect(events.equals(puts), "%s were put, but %s were received", puts, events);
            TestCluster.await("instances " + instances, () -> members.equals(instances));
            TestCluster.await("leader " + leader, () -> received.equals(leader));
            TestCluster.await("entries " + entries, () -> versions.equals(entries));
        }
        startAgain(environment, name, files, random);
    }

    private static void failAtTimes(Random failures) {
        if (failures.nextInt(8) == 0) {
            throw new AssertionError("a part of the application has a bug");
        }
    }

    private static Map<String, Integer> members(ServiceState state) {
        return state.instances().stream()
                .collect(Collectors.toMap(ServiceInstance::id, instance -> instance.port("http")));
    }

    private void change(StoreClient store, String name, int step, Random random) {
        String which = "" + random.nextInt(NAMES);
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                store.kv().put(name + which, "" + step).join();
                puts.add("" + step);
            }
            case 2 -> {
                store.services()
                        .register(Registration.of(name, "h", which)
                                .address("10.0.0.1")
                                .port("http", step + 1)
                                .persistent())
                        .join();
                instances.put(which, step + 1);
            }
            case 3 -> {
                if (instances.remove(which) != null) {
                    store.services().deregister(name, "h", which).join();
                }
            }
            case 4 -> changeEntry(store, name + "/" + which, which, step);
            default -> {
                leader = leader.isEmpty() ? "" + step : "";
                if (leader.isEmpty()) {
                    elected.get(0).close();
                    elected.clear();
                } else {
                    elected.add(store.locks()
                            .lock(LockSpec.exclusive(name).value(Bytes.of(leader)))
                            .join());
                }
            }
        }
    }

    private void changeEntry(StoreClient store, String entry, String which, int step) {
        if (entries.containsKey(which) && step % 3 == 0) {
            store.config().delete(entry).join();
            entries.remove(which);
        } else {
            store.config().publish(Draft.of(entry, "" + step)).join();
            entries.put(which, "" + step);
        }
    }

    /**
     * Checks that an application that missed a deletion updates its cache files, and can then start from them without a
     * member.
     */
    private void startAgain(ModelEnvironment environment, String name, Path files, Random random) {
        if (!entries.isEmpty()) {
            String gone = List.copyOf(entries.keySet()).get(random.nextInt(entries.size()));
            environment.steady().config().delete(name + "/" + gone).join();
            entries.remove(gone);
        }
        Map<String, String> seen = new ConcurrentSkipListMap<>();
        try (ConfigSubscriber present = follow(environment.shaken(), name, files, seen)) {
            present.begun().join();
            TestCluster.await("entries " + entries, () -> seen.equals(entries));
        }
        Map<String, String> cached = knownAlone(environment, name, files);
        Model.expect(cached.equals(entries), "the cache has %s instead of %s", cached, entries);
    }

    private static Map<String, String> knownAlone(ModelEnvironment environment, String name, Path files) {
        Map<String, String> seen = new ConcurrentSkipListMap<>();
        try (StoreClient alone = environment.cutOff();
                ConfigSubscriber absent = follow(alone, name, files, seen)) {
            TestCluster.await("a start from the cache", absent.begun()::isDone);
            absent.begun().join();
        }
        return seen;
    }

    private static ConfigSubscriber follow(StoreClient client, String group, Path files, Map<String, String> seen) {
        return client.config()
                .follow()
                .group(group)
                .cachedIn(files)
                .cacheAfter(Duration.ofMillis(200))
                .start(change -> {
                    if (change.version().deleted()) {
                        seen.remove(change.name().name());
                    } else {
                        seen.put(change.name().name(), change.version().text());
                    }
                });
    }
}
