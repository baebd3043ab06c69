package dev.store.jepsen.workload;

import dev.store.api.client.Entry;
import dev.store.api.client.StoreClient;
import dev.store.api.client.WatchEvent;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.discovery.RegisteredInstance;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A simulated application that keeps one Java client through all faults. It mirrors the set's elements with a watch,
 * subscribes to a configuration entry and a service, and is an instance of that service. It records all updates in
 * order.
 */
final class SimulatedApplication implements AutoCloseable {
    static final String PREFIX = "application/";
    static final String ENTRY = "jepsen/application";
    static final String SERVICE = "application";
    private static final Duration TTL = Duration.ofSeconds(5);

    private final String name;
    private final StoreClient store;
    private final LiveConfig config;
    private final ServiceWatch services;
    /** The watch's copy of the set. Guarded by this, like the fields below. */
    private final Set<Long> elements = new TreeSet<>();

    private final List<Object> events = new ArrayList<>();
    private final List<Object> versions = new ArrayList<>();
    private Map<String, Integer> instances = new TreeMap<>();
    private long snapshots;
    private volatile @Nullable RegisteredInstance instance;
    private boolean closed;

    SimulatedApplication(String name, StoreClient store) {
        this.name = name;
        this.store = store;
        this.config = store.config().follow().entry(ENTRY).open();
        config.onChange(this::configured);
        this.services = store.services()
                .watch(SERVICE, update -> resolved(update.state().instances()));
        watch();
    }

    String name() {
        return name;
    }

    StoreClient store() {
        return store;
    }

    /** Registers the application's instance again with a different port. Only the newest registration is kept alive. */
    CompletableFuture<RegisteredInstance> register(int port) {
        RegisteredInstance before = instance;
        if (before != null) {
            before.letGo();
        }
        Registration registration = Registration.of(SERVICE, name, "1")
                .address("127.0.0.1")
                .port("http", port)
                .ttl(TTL);
        return store.services().register(registration).whenComplete((now, failure) -> instance = now);
    }

    /** The elements in the local copy. */
    synchronized List<Object> elements() {
        return List.copyOf(elements);
    }

    /** The revision and element of each watch event received. */
    synchronized List<Object> events() {
        return List.copyOf(events);
    }

    /** The version and content of each configuration update received. */
    synchronized List<Object> versions() {
        return List.copyOf(versions);
    }

    /** The port of each known instance, by node. */
    synchronized Map<String, Integer> instances() {
        return new TreeMap<>(instances);
    }

    /** The number of snapshots that the watch has started. */
    synchronized long snapshots() {
        return snapshots;
    }

    /** The current content of the configuration entry, or an empty string. */
    String content() {
        return config.version(ENTRY).map(version -> version.text()).orElse("");
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        services.close();
        config.close();
        store.close();
    }

    private void watch() {
        var _ = store.watch()
                .prefix(PREFIX)
                .snapshot()
                .resnapshotWhenCompacted()
                .start(new Copy());
    }

    private synchronized void configured(ConfigChange change) {
        versions.add(List.of(change.version().number(), change.version().text()));
    }

    private synchronized void resolved(List<ServiceInstance> now) {
        instances = now.stream()
                .collect(Collectors.toMap(ServiceInstance::node, ServiceInstance::port, (a, b) -> b, TreeMap::new));
    }

    private static long element(String key) {
        return Long.parseLong(key.substring(PREFIX.length()));
    }

    private final class Copy implements WatchListener {
        @Override
        public void onSnapshotStarted() {
            synchronized (SimulatedApplication.this) {
                snapshots++;
                elements.clear();
            }
        }

        @Override
        public void onSnapshotEntries(List<Entry> entries) {
            synchronized (SimulatedApplication.this) {
                entries.forEach(entry -> elements.add(element(entry.key().utf8())));
            }
        }

        @Override
        public void onEvents(WatchEvents batch) {
            synchronized (SimulatedApplication.this) {
                for (WatchEvent event : batch.events()) {
                    long element = element(event.key().utf8());
                    elements.add(element);
                    events.add(List.of(event.revision(), element));
                }
            }
        }

        /** Starts a new watch. Closing a watch is acceptable as long as the application is notified. */
        @Override
        public void onClosed(@Nullable StoreException cause) {
            boolean again;
            synchronized (SimulatedApplication.this) {
                again = !closed;
            }
            if (again) {
                watch();
            }
        }
    }
}
