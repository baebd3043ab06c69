package dev.store.server.service.discovery.view;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.ServiceSummary;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.core.metrics.MetricsCollector;
import dev.store.server.core.records.Instances;
import dev.store.server.core.records.RecordChange;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ServiceDirectory;
import dev.store.server.core.records.ViewMemory;
import dev.store.server.service.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of all services and their instances, by namespace. Only the feed thread writes it. Other threads
 * read immutable snapshots of single services, which are published after a whole revision has been applied.
 */
public final class ServiceView implements RecordView {
    private static final Set<RecordKind> KINDS = EnumSet.of(
            RecordKind.INSTANCE, RecordKind.HEARTBEAT, RecordKind.CHECK, RecordKind.SERVICE, RecordKind.OVERRIDE);

    /**
     * When the memory budget is exhausted, a registration may still grow by this much, for example for a longer
     * version.
     */
    private static final int SLACK_BYTES = 256;

    private final List<ServiceDirectory.ChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final ViewMemory memory = ViewMemory.part("services and their instances", 3);
    private final CacheBudget cache = new CacheBudget(memory::cacheBytes);
    private final ServiceHistory history =
            new ServiceHistory(Runtime.getRuntime().maxMemory() / 64);
    private long heldBytes;

    /** No namespace that the view does not have has changed after this revision. */
    private volatile long absentRevision;

    private volatile OverrideTable overrides = new OverrideTable();
    private OverrideTable loadingOverrides = overrides;
    private Map<String, Map<String, ServiceRecords>> records = new HashMap<>();
    private Map<String, Map<String, ServiceRecords>> loading = new HashMap<>();
    private volatile Map<String, Published> published = new ConcurrentHashMap<>();

    /**
     * The snapshots of one namespace. The snapshot of the node records is kept separately, so that it appears in no
     * list of services.
     */
    private static final class Published {
        private final ConcurrentSkipListMap<String, ServiceSnapshot> services = new ConcurrentSkipListMap<>();
        private final InstanceIndex index = new InstanceIndex();
        private volatile @Nullable ServiceSnapshot nodes;

        /** The names of the services that have instances. */
        private final NavigableSet<String> populated = new ConcurrentSkipListSet<>();

        /** The revision of the record of each unused service. */
        private final Map<String, Long> unused = new ConcurrentHashMap<>();

        /** No service that the view does not have has changed after this revision. */
        private volatile long absentRevision;

        /** The last change of any service. It is set after the snapshots, so a reader that reads it first misses no change. */
        private volatile long revision;

        Published(long revision) {
            this.absentRevision = revision;
            this.revision = revision;
        }

        void trackUse(ServiceRecords service) {
            ServiceSnapshot snapshot = get(service.name());
            if (snapshot != null && service.isUnused()) {
                unused.put(service.name(), service.serviceRevision());
            } else {
                unused.remove(service.name());
            }
            if (snapshot == null || snapshot.instances().isEmpty()) {
                populated.remove(service.name());
            } else if (!service.name().equals(Instances.NODES)) {
                populated.add(service.name());
            }
        }

        @Nullable
        ServiceSnapshot get(String name) {
            return name.equals(Instances.NODES) ? nodes : services.get(name);
        }

        /** @param redefined the instances of the service whose definition has changed */
        void set(String name, @Nullable ServiceSnapshot snapshot, Set<InstanceKey> redefined) {
            ServiceSnapshot before = get(name);
            if (name.equals(Instances.NODES)) {
                nodes = snapshot;
            } else if (snapshot == null) {
                services.remove(name);
            } else {
                services.put(snapshot.name(), snapshot);
            }
            if (before != null) {
                before.evict();
            }
            index.service(name, snapshot != null);
            for (InstanceKey key : redefined) {
                index.replace(before == null ? null : before.find(key), snapshot == null ? null : snapshot.find(key));
            }
        }
    }

    public ServiceView(ServiceDirectory.ChangeListener... listeners) {
        this.listeners.addAll(List.of(listeners));
    }

    /** Adds a change listener. */
    public void follow(ServiceDirectory.ChangeListener listener) {
        listeners.add(listener);
    }

    /** The current snapshot of a service; null if it is unknown. */
    public @Nullable ServiceSnapshot service(String namespace, String service) {
        Published services = published.get(namespace);
        return services == null ? null : services.get(service);
    }

    /** The current state of an instance; null if it is not registered. */
    public @Nullable LiveInstance find(String namespace, InstanceKey key) {
        ServiceSnapshot service = service(namespace, key.service());
        return service == null ? null : service.find(key);
    }

    /** A live view of all services in a namespace, sorted by name. */
    public NavigableMap<String, ServiceSnapshot> services(String namespace) {
        Published visible = published.get(namespace);
        return visible == null ? new ConcurrentSkipListMap<>() : visible.services;
    }

    /** A live view of the sorted names of the services that have instances. */
    Set<String> populated(String namespace) {
        Published visible = published.get(namespace);
        return visible == null ? Set.of() : visible.populated;
    }

    /** A live view of the services with neither an instance nor a policy, each with the revision of its record. */
    public Map<String, Long> unused(String namespace) {
        Published visible = published.get(namespace);
        return visible == null ? Map.of() : visible.unused;
    }

    /** See {@link ServiceDirectory#revision}. */
    long revision(String namespace) {
        Published visible = published.get(namespace);
        return visible == null ? absentRevision : visible.revision;
    }

    /** See {@link ServiceDirectory#absentRevision}. */
    long absentRevision(String namespace) {
        Published visible = published.get(namespace);
        return visible == null ? absentRevision : visible.absentRevision;
    }

    /** All services of a namespace, and the records of its nodes. */
    public Iterable<ServiceSnapshot> servicesAndNodes(String namespace) {
        return () -> Stream.concat(
                        services(namespace).values().stream(), Stream.ofNullable(service(namespace, Instances.NODES)))
                .iterator();
    }

    /** The instances that the index has under a name. */
    public List<LiveInstance> find(String namespace, InstanceIndex.By by, String name) {
        Published visible = published.get(namespace);
        return visible == null
                ? List.of()
                : visible.index.find(by, name).stream()
                        .flatMap(key -> Stream.ofNullable(find(namespace, key)))
                        .toList();
    }

    /** The names of the known services that equal this name if letter case is ignored. */
    List<String> spellings(String namespace, String service) {
        Published visible = published.get(namespace);
        return visible == null
                ? List.of()
                : visible.index
                        .spellings(service)
                        .filter(visible.services::containsKey)
                        .sorted()
                        .toList();
    }

    public OverrideTable overrides() {
        return overrides;
    }

    /** The recent versions of services. */
    public ServiceHistory history() {
        return history;
    }

    /** Names of the namespaces that have services. */
    public Set<String> namespaces() {
        return published.keySet();
    }

    /** Keeps the cache of decoded instances within its budget. The timer calls it periodically. */
    public void trimCache(long nowNanos) {
        cache.clearIfDue(nowNanos, this::clearCache);
    }

    private void clearCache() {
        for (String namespace : namespaces()) {
            for (ServiceSnapshot service : servicesAndNodes(namespace)) {
                service.evict();
                service.instances().forEach(LiveInstance::evict);
            }
        }
    }

    /** Reports the number of services, and of instances by status. */
    public void measure(MetricsCollector metrics) {
        long services = 0;
        long protectedOnes = 0;
        long[] instances = new long[4];
        for (Published each : published.values()) {
            for (ServiceSnapshot service : each.services.values()) {
                ServiceSummary summary = service.summary();
                services++;
                protectedOnes += summary.getProtected() ? 1 : 0;
                instances[0] += summary.getPassing();
                instances[1] += summary.getWarning();
                instances[2] += summary.getCritical();
                instances[3] += summary.getDraining();
            }
        }
        String help = "Number of instances, by health status.";
        metrics.gauge("store_services", "Number of known services.", services)
                .gauge(
                        "store_services_protected",
                        "Number of services below their panic threshold, for which critical instances"
                                + " are returned too.",
                        protectedOnes)
                .gauge("store_instances", help, instances[0], "status", "passing")
                .gauge("store_instances", help, instances[1], "status", "warning")
                .gauge("store_instances", help, instances[2], "status", "critical")
                .gauge(
                        "store_instances_draining",
                        "Number of draining instances, which get no new traffic.",
                        instances[3]);
    }

    @Override
    public Set<RecordKind> kinds() {
        return KINDS;
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    /** Check results and heartbeats are always admitted, because the number of instances bounds them. */
    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        return switch (kind) {
            case INSTANCE -> {
                LiveInstance before = find(namespace, InstanceKey.of(put.getKey()));
                yield before == null
                        || before.instance().getSerializedSize() + SLACK_BYTES
                                < put.getValue().size();
            }
            case SERVICE -> {
                String name = RecordKey.parts(put.getKey(), 1).get(0);
                yield service(namespace, name) == null || unused(namespace).containsKey(name);
            }
            default -> false;
        };
    }

    @Override
    public void loading() {
        // A reload needs the memory.
        clearCache();
        history.clear();
        loadingOverrides = new OverrideTable();
        loading = new HashMap<>();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        if (kind == RecordKind.OVERRIDE) {
            loadingOverrides.apply(namespace, key, present);
        } else {
            records(loading, namespace, key).apply(kind, key, present, present.modRevision(), 0);
        }
    }

    @Override
    public void loaded(long revision) {
        records = loading;
        overrides = loadingOverrides;
        loading = new HashMap<>();
        heldBytes = 0;
        Map<String, Published> fresh = new ConcurrentHashMap<>();
        records.forEach((namespace, services) -> {
            Published visible = new Published(revision);
            // Nodes come first, because instances inherit their state.
            services.values().stream()
                    .sorted(Comparator.comparing(service -> !service.name().equals(Instances.NODES)))
                    .forEach(service -> {
                        ServiceSnapshot snapshot = service.snapshot(revision, visible.nodes);
                        heldBytes += service.sizeBytes();
                        if (snapshot != null) {
                            visible.set(service.name(), snapshot, Set.of());
                            visible.trackUse(service);
                            snapshot.instances().forEach(live -> visible.index.replace(null, live));
                        }
                    });
            fresh.put(namespace, visible);
        });
        memory.setHeldBytes(heldBytes + overrides.sizeBytes());
        absentRevision = revision;
        published = fresh;
        listeners.forEach(ServiceDirectory.ChangeListener::replaced);
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        Map<String, List<RecordChange>> byNamespace = new HashMap<>();
        for (RecordChange change : changes) {
            if (change.kind() == RecordKind.OVERRIDE) {
                overrides.apply(change.namespace(), change.key(), change.current());
                continue;
            }
            ServiceRecords service = records(records, change.namespace(), change.key());
            heldBytes -= service.sizeBytes();
            service.apply(change.kind(), change.key(), change.current(), revision, change.atMs());
            heldBytes += service.sizeBytes();
            byNamespace
                    .computeIfAbsent(change.namespace(), name -> new ArrayList<>())
                    .add(change);
        }
        byNamespace.forEach((namespace, some) -> publish(namespace, some, revision));
        memory.setHeldBytes(heldBytes + overrides.sizeBytes());
    }

    private void publish(String namespace, List<RecordChange> changes, long revision) {
        Published visible = published.computeIfAbsent(namespace, key -> new Published(absentRevision));
        // Each changed service, with those of its instances whose definition or node has changed.
        Map<String, Set<InstanceKey>> changed = new LinkedHashMap<>();
        for (RecordChange change : changes) {
            String service = RecordKey.parts(change.key(), 1).get(0);
            Set<InstanceKey> keys = changed.computeIfAbsent(service, name -> new HashSet<>());
            if (change.kind() == RecordKind.INSTANCE
                    || (change.kind() != RecordKind.SERVICE && service.equals(Instances.NODES))) {
                keys.add(InstanceKey.of(change.key()));
            }
        }
        Set<InstanceKey> nodes = changed.get(Instances.NODES);
        if (nodes != null) {
            publish(namespace, visible, Instances.NODES, nodes, revision);
            for (InstanceKey node : nodes) {
                for (InstanceKey key : visible.index.find(InstanceIndex.By.HOST, node.node())) {
                    changed.computeIfAbsent(key.service(), name -> new HashSet<>())
                            .add(key);
                }
            }
        }
        changed.forEach((service, keys) -> {
            if (!service.equals(Instances.NODES)) {
                publish(namespace, visible, service, keys, revision);
            }
        });
        visible.revision = revision;
        if (visible.services.isEmpty() && visible.nodes == null) {
            absentRevision = revision;
            published.remove(namespace);
            records.remove(namespace);
        }
        listeners.forEach(listener -> listener.changed(namespace, changed.keySet()));
    }

    private void publish(String namespace, Published visible, String name, Set<InstanceKey> keys, long revision) {
        Map<String, ServiceRecords> services = records.getOrDefault(namespace, Map.of());
        ServiceRecords service = services.get(name);
        if (service != null && !name.equals(Instances.NODES)) {
            keys.forEach(key -> service.nodeChanged(key, revision));
        }
        heldBytes -= service == null ? 0 : service.sizeBytes();
        ServiceSnapshot snapshot = service == null ? null : service.snapshot(revision, visible.nodes);
        heldBytes += service == null ? 0 : service.sizeBytes();
        ServiceSnapshot replaced = visible.get(name);
        if (replaced != null) {
            history.add(namespace, replaced.version(), service == null ? 0 : service.replacedBytes());
        }
        if (snapshot == null) {
            visible.absentRevision = revision;
            services.remove(name);
        }
        visible.set(name, snapshot, keys);
        if (service != null) {
            visible.trackUse(service);
        }
    }

    private ServiceRecords records(Map<String, Map<String, ServiceRecords>> all, String namespace, ByteString key) {
        return all.computeIfAbsent(namespace, name -> new HashMap<>())
                .computeIfAbsent(
                        RecordKey.parts(key, 1).get(0),
                        name -> new ServiceRecords(
                                name,
                                cache,
                                records.getOrDefault(namespace, Map.of()).get(name)));
    }
}
