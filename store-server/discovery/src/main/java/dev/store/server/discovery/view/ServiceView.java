package dev.store.server.discovery.view;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.ServiceSummary;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.discovery.directory.Aspect;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.RoutedSubset;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.ImportId;
import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of all services and their instances, by namespace. Only the feed thread writes it. Other threads
 * read immutable snapshots of single services, which are published after a whole revision has been applied.
 */
public final class ServiceView implements RecordView {
    private static final Set<RecordKind> KINDS = EnumSet.of(
            RecordKind.INSTANCE,
            RecordKind.HEARTBEAT,
            RecordKind.CHECK,
            RecordKind.SERVICE,
            RecordKind.OVERRIDE,
            RecordKind.REGION_SYNC,
            RecordKind.EVACUATION);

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
    private final AspectRevisions aspects = new AspectRevisions();
    private long heldBytes;

    /** No namespace that the view does not have has changed after this revision. */
    private volatile long absentRevision;

    private volatile OverrideTable overrides = new OverrideTable();
    private OverrideTable loadingOverrides = overrides;
    private volatile RegionStates regions = new RegionStates();
    private BiFunction<String, String, List<RoutedSubset>> subsets = (_, _) -> List.of();
    private Map<String, Map<String, ServiceRecords>> records = new HashMap<>();
    private Map<String, Map<String, ServiceRecords>> loading = new HashMap<>();
    private volatile Map<String, PublishedServices> published = new ConcurrentHashMap<>();

    public ServiceView(ServiceDirectory.ChangeListener... listeners) {
        this.listeners.addAll(List.of(listeners));
    }

    /** Adds a change listener. */
    public void follow(ServiceDirectory.ChangeListener listener) {
        listeners.add(listener);
    }

    /**
     * Sets the source of each service's subsets, by namespace and name, before the view loads. It is a view that the feed
     * {@linkplain RecordView#feedsOthers updates first}.
     */
    public void routeBy(BiFunction<String, String, List<RoutedSubset>> source) {
        subsets = source;
    }

    /** Moves the callers of services whose subsets have changed in a revision. Only the feed thread calls it. */
    public void subsetsChanged(String namespace, Set<String> services, long revision) {
        PublishedServices visible = published.get(namespace);
        Set<String> affected = new HashSet<>();
        for (String name : services) {
            if (visible != null && refreshFailover(namespace, visible, name, revision)) {
                affected.add(name);
                visible.revision = revision;
            }
        }
        if (!affected.isEmpty()) {
            aspects.mark(namespace, Aspect.DEFINITIONS);
            aspects.commit(revision);
            listeners.forEach(listener -> listener.changed(namespace, affected));
        }
    }

    /** The current snapshot of a service; null if it is unknown. */
    public @Nullable ServiceSnapshot service(String namespace, String service) {
        PublishedServices services = published.get(namespace);
        return services == null ? null : services.get(service);
    }

    /** Like {@link #service}, but with the instances of the target while the service fails over. */
    public @Nullable ServiceSnapshot forCallers(String namespace, String service) {
        FailoverSnapshot routed = routed(namespace, service);
        return routed == null ? service(namespace, service) : routed.callers();
    }

    /** Like {@link #forCallers}, but also with the instances that callers would get after a failover. */
    public @Nullable ServiceSnapshot withReserve(String namespace, String service) {
        FailoverSnapshot routed = routed(namespace, service);
        return routed == null ? service(namespace, service) : routed.withReserve();
    }

    /** Null unless the service has failover targets. */
    @Nullable
    FailoverSnapshot routed(String namespace, String service) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? null : visible.regional.forCallers(service);
    }

    /** Like {@link #service}, but the name can also be that of a {@linkplain RegionNames#copy copy}. */
    public @Nullable ServiceSnapshot stored(String namespace, String name) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? null : visible.stored(name);
    }

    /** A live view of the services that are copied from a region. Names that differ only in letter case are neighbors. */
    public NavigableMap<String, ServiceSnapshot> copies(String namespace, String region) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? RegionalServices.none() : visible.regional.copies(region);
    }

    /** A live view of the regions from which a namespace has copies. */
    public Set<String> copiedRegions(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? Set.of() : visible.regional.regions();
    }

    /** See {@link ServiceDirectory#withFailover}. */
    public Set<String> withFailover(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? Set.of() : visible.regional.withFailover();
    }

    /** A live view of where the callers of the services with failover targets go. */
    public Collection<FailoverRoute> routes(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? List.of() : visible.regional.routes();
    }

    /** A live view of the names of the services that fail over. */
    Set<String> failingOver(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? Set.of() : visible.regional.failingOver();
    }

    /** The current state of an instance; null if it is not registered. */
    public @Nullable LiveInstance find(String namespace, InstanceKey key) {
        ServiceSnapshot service = service(namespace, key.service());
        return service == null ? null : service.find(key);
    }

    /** A live view of all services in a namespace, sorted by name. */
    public NavigableMap<String, ServiceSnapshot> services(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? new ConcurrentSkipListMap<>() : visible.services;
    }

    /** A live view of the sorted names of the services that have instances. */
    Set<String> populated(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? Set.of() : visible.populated;
    }

    /** A live view of the services with neither an instance nor a policy, each with the revision of its record. */
    public Map<String, Long> unused(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? Map.of() : visible.unused;
    }

    /** See {@link ServiceDirectory#revision}. */
    public long revision(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? absentRevision : visible.revision;
    }

    /** See {@link ServiceDirectory#absentRevision}. */
    long absentRevision(String namespace) {
        PublishedServices visible = published.get(namespace);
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
        PublishedServices visible = published.get(namespace);
        return visible == null
                ? List.of()
                : visible.index.find(by, name).stream()
                        .flatMap(key -> Stream.ofNullable(find(namespace, key)))
                        .toList();
    }

    List<LiveInstance> withId(String namespace, String service, String id) {
        PublishedServices visible = published.get(namespace);
        return visible == null
                ? List.of()
                : visible.index.withId(service, id).stream()
                        .flatMap(key -> Stream.ofNullable(find(namespace, key)))
                        .toList();
    }

    AspectRevisions aspects() {
        return aspects;
    }

    /** See {@link ServiceDirectory#firstOnEachHost}. */
    List<LiveInstance> firstOnEachHost(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null
                ? List.of()
                : visible.index.firstOnEachHost().stream()
                        .flatMap(key -> Stream.ofNullable(find(namespace, key)))
                        .toList();
    }

    /** See {@link ServiceDirectory#troubled}. */
    Set<String> troubled(String namespace) {
        PublishedServices visible = published.get(namespace);
        return visible == null ? Set.of() : visible.troubled;
    }

    /** The names of the known services that equal this name if letter case is ignored. */
    List<String> spellings(String namespace, String service) {
        PublishedServices visible = published.get(namespace);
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
        published.forEach((namespace, visible) -> Stream.concat(
                        Streams.stream(servicesAndNodes(namespace)), visible.regional.snapshots())
                .forEach(service -> {
                    service.evict();
                    service.instances().forEach(LiveInstance::evict);
                }));
    }

    /** Reports the number of services, and of instances by status. */
    public void measure(MetricsCollector metrics) {
        long services = 0;
        long protectedOnes = 0;
        long[] instances = new long[4];
        for (PublishedServices each : published.values()) {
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
                InstanceKey key = InstanceKey.of(put.getKey());
                ServiceSnapshot service = stored(namespace, key.service());
                LiveInstance before =
                        service == null ? null : service.find(new InstanceKey(service.name(), key.node(), key.id()));
                yield before == null
                        || before.instance().getSerializedSize() + SLACK_BYTES
                                < put.getValue().size();
            }
            case SERVICE -> {
                String name = RecordKey.parts(put.getKey(), 1).get(0);
                yield stored(namespace, name) == null || unused(namespace).containsKey(name);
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
        regions = new RegionStates();
        loading = new HashMap<>();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        if (kind == RecordKind.OVERRIDE) {
            loadingOverrides.apply(namespace, key, present);
        } else if (RegionStates.KINDS.contains(kind)) {
            regions.apply(namespace, kind, key, present);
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
        Map<String, PublishedServices> fresh = new ConcurrentHashMap<>();
        records.forEach((namespace, services) -> {
            PublishedServices visible = new PublishedServices(revision);
            // Nodes come first, because instances inherit their state.
            services.entrySet().stream()
                    .sorted(Comparator.comparing(service -> !service.getKey().equals(Instances.NODES)))
                    .forEach(service -> {
                        ServiceSnapshot snapshot = visible.build(service.getKey(), service.getValue(), revision);
                        heldBytes += service.getValue().sizeBytes();
                        if (snapshot != null) {
                            visible.set(service.getKey(), service.getValue(), snapshot, Set.of());
                        }
                        if (snapshot != null && !RegionNames.isCopy(service.getKey())) {
                            snapshot.instances().forEach(live -> visible.index.replace(null, live));
                        }
                    });
            visible.services.keySet().forEach(name -> refreshFailover(namespace, visible, name, 0));
            fresh.put(namespace, visible);
        });
        memory.setHeldBytes(heldBytes + overrides.sizeBytes());
        absentRevision = revision;
        published = fresh;
        aspects.markAll();
        aspects.commit(revision);
        listeners.forEach(ServiceDirectory.ChangeListener::replaced);
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        Map<String, List<RecordChange>> byNamespace = new HashMap<>();
        Set<String> rerouted = new HashSet<>();
        for (RecordChange change : changes) {
            if (change.kind() == RecordKind.OVERRIDE) {
                overrides.apply(change.namespace(), change.key(), change.current());
                continue;
            } else if (RegionStates.KINDS.contains(change.kind())) {
                if (regions.apply(change.namespace(), change.kind(), change.key(), change.current())) {
                    rerouted.addAll(change.kind() == RecordKind.EVACUATION ? namespaces() : Set.of(change.namespace()));
                }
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
        rerouted.stream()
                .filter(namespace -> !withFailover(namespace).isEmpty())
                .forEach(namespace -> byNamespace.putIfAbsent(namespace, List.of()));
        byNamespace.forEach((namespace, some) -> publish(namespace, some, rerouted.contains(namespace), revision));
        memory.setHeldBytes(heldBytes + overrides.sizeBytes());
    }

    /** @param rerouted whether the state of a region has changed, so that any service may fail over or return */
    private void publish(String namespace, List<RecordChange> changes, boolean rerouted, long revision) {
        PublishedServices visible = published.computeIfAbsent(namespace, key -> new PublishedServices(absentRevision));
        // Each changed service, with those of its instances whose definition or node has changed.
        Map<String, Set<InstanceKey>> changed = new LinkedHashMap<>();
        for (RecordChange change : changes) {
            String service = RecordKey.parts(change.key(), 1).get(0);
            Set<InstanceKey> keys = changed.computeIfAbsent(service, name -> new HashSet<>());
            if (change.kind() == RecordKind.SERVICE || change.kind() == RecordKind.INSTANCE) {
                aspects.mark(namespace, Aspect.DEFINITIONS);
            }
            if (change.kind() != RecordKind.SERVICE) {
                InstanceKey key = InstanceKey.of(change.key());
                aspects.markHost(namespace, find(namespace, key));
                if (change.kind() == RecordKind.INSTANCE) {
                    markNodes(namespace, key);
                }
                if (change.kind() == RecordKind.INSTANCE || service.equals(Instances.NODES)) {
                    keys.add(key);
                }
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
        Set<String> affected = new LinkedHashSet<>(changed.keySet());
        Set<String> routed = new LinkedHashSet<>(rerouted ? visible.regional.withFailover() : Set.of());
        routed.addAll(affected);
        affected.forEach(name -> routed.addAll(visible.regional.users(name)));
        for (String name : routed) {
            if (!RegionNames.isCopy(name) && refreshFailover(namespace, visible, name, revision)) {
                affected.add(name);
            }
        }
        // The health of a service with failover targets decides which instances its callers get.
        if (rerouted || affected.stream().anyMatch(visible.regional.withFailover()::contains)) {
            aspects.mark(namespace, Aspect.DEFINITIONS);
        }
        aspects.commit(revision);
        visible.revision = revision;
        if (visible.isEmpty()) {
            absentRevision = revision;
            published.remove(namespace);
            records.remove(namespace);
        }
        listeners.forEach(listener -> listener.changed(namespace, affected));
    }

    FailoverRouter router(String namespace, Function<String, @Nullable ServiceSnapshot> stored) {
        return new FailoverRouter(
                stored, region -> regions.isTrusted(new ImportId(namespace, region)), regions.isEvacuated());
    }

    /** Returns whether the callers of a service get another snapshot. */
    private boolean refreshFailover(String namespace, PublishedServices visible, String name, long revision) {
        FailoverRouter router = router(namespace, visible::stored);
        return visible.regional.refresh(
                name,
                visible::stored,
                (local, before) -> router.route(local, subsets.apply(namespace, name), before),
                revision,
                replaced -> history.add(namespace, replaced.version(), 0));
    }

    private void publish(
            String namespace, PublishedServices visible, String name, Set<InstanceKey> keys, long revision) {
        Map<String, ServiceRecords> services = records.getOrDefault(namespace, Map.of());
        ServiceRecords service = services.get(name);
        if (service == null) {
            return;
        }
        if (!name.equals(Instances.NODES) && !RegionNames.isCopy(name)) {
            keys.forEach(key -> service.nodeChanged(key, revision));
        }
        heldBytes -= service.sizeBytes();
        ServiceSnapshot snapshot = visible.build(name, service, revision);
        heldBytes += service.sizeBytes();
        ServiceSnapshot replaced = visible.stored(name);
        if (replaced != null) {
            history.add(namespace, replaced.version(), service.replacedBytes());
        }
        if (snapshot == null) {
            visible.absentRevision = revision;
            services.remove(name);
        }
        boolean wasTroubled = visible.troubled.contains(name);
        visible.set(name, service, snapshot, keys);
        if (wasTroubled || visible.troubled.contains(name)) {
            aspects.mark(namespace, Aspect.TROUBLE);
        }
        for (InstanceKey key : keys) {
            aspects.markHost(namespace, find(namespace, key));
            markNodes(namespace, key);
        }
    }

    /** Marks {@link Aspect#NODES} if an instance defines its node. Call it before and after the instance is redefined. */
    private void markNodes(String namespace, InstanceKey key) {
        LiveInstance instance = find(namespace, key);
        if (instance != null
                && (key.service().equals(Instances.NODES)
                        || find(namespace, InstanceKey.of(Instances.nodeRef(instance.host()))) == null)) {
            aspects.mark(namespace, Aspect.NODES);
        }
    }

    private ServiceRecords records(Map<String, Map<String, ServiceRecords>> all, String namespace, ByteString key) {
        return all.computeIfAbsent(namespace, name -> new HashMap<>())
                .computeIfAbsent(
                        RecordKey.parts(key, 1).get(0),
                        name -> new ServiceRecords(
                                RegionNames.isCopy(name) ? RegionNames.serviceOf(name) : name,
                                cache,
                                records.getOrDefault(namespace, Map.of()).get(name)));
    }
}
