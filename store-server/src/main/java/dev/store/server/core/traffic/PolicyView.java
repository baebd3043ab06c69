package dev.store.server.core.traffic;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.Put;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.core.records.RecordChange;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ViewMemory;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The in-memory view of all traffic policies, parsed from the configuration entries of their group. */
public final class PolicyView implements RecordView, TrafficPolicies {

    private static final Set<RecordKind> KINDS =
            EnumSet.of(RecordKind.CONFIG, RecordKind.CONFIG_VERSION, RecordKind.CONFIG_GRAY);

    /**
     * The fixed heap overhead of a policy. The factor below is the ratio of heap size to encoded size, which is lower
     * for long strings. {@code PolicyMemoryTest} compares the estimate with the real heap.
     */
    private static final long POLICY_BYTES = 60;

    private static final int FIELDS_FACTOR = 13;

    private record ServiceKey(String namespace, String service) {}

    /** The policies of one namespace, by service. */
    private record Policies(NavigableMap<String, TrafficVersion> newest, Map<String, CanaryPolicy> canaries) {
        Policies() {
            this(new ConcurrentSkipListMap<>(), new ConcurrentHashMap<>());
        }
    }

    private final PolicyParser parser;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final ViewMemory memory = ViewMemory.part("traffic policies", 32);
    private volatile Map<String, Policies> published = new ConcurrentHashMap<>();

    // Accessed only by the feed thread.
    private Map<ServiceKey, PolicyRecords> loading = new HashMap<>();

    private long heldBytes;

    /**
     * @param parser parses policies
     */
    public PolicyView(PolicyParser parser) {
        this.parser = parser;
    }

    @Override
    public @Nullable TrafficVersion policy(String namespace, String service) {
        return policies(namespace).get(service);
    }

    @Override
    public NavigableMap<String, TrafficVersion> policies(String namespace) {
        Policies policies = published.get(namespace);
        return policies == null ? Collections.emptyNavigableMap() : policies.newest;
    }

    @Override
    public Map<String, CanaryPolicy> canaries(String namespace) {
        Policies policies = published.get(namespace);
        return policies == null ? Map.of() : policies.canaries;
    }

    @Override
    public Set<String> namespaces() {
        return published.keySet();
    }

    @Override
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** The number of policies in all namespaces. */
    public int count() {
        return published.values().stream()
                .mapToInt(policies -> policies.newest.size())
                .sum();
    }

    @Override
    public Set<RecordKind> kinds() {
        return KINDS;
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        ServiceKey place = place(namespace, kind, put.getKey());
        if (place == null) {
            return false;
        }
        return kind == RecordKind.CONFIG_GRAY
                ? !canaries(namespace).containsKey(place.service)
                : kind == RecordKind.CONFIG && policy(namespace, place.service) == null;
    }

    /** The service whose policy a record belongs to; null if the record belongs to another entry. */
    private static @Nullable ServiceKey place(String namespace, RecordKind kind, ByteString key) {
        return key.startsWith(RecordKey.of(kind, PolicyParser.GROUP))
                ? new ServiceKey(namespace, RecordKey.parts(key, 2).get(1))
                : null;
    }

    @Override
    public void loading() {
        loading = new HashMap<>();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        collect(loading, namespace, kind, key, present);
    }

    /** An entry record must precede the entry's other records, as it does in key order. */
    private void collect(
            Map<ServiceKey, PolicyRecords> to, String namespace, RecordKind kind, ByteString key, KeyRecord row) {
        ServiceKey place = place(namespace, kind, key);
        if (place == null) {
            return;
        }
        if (kind == RecordKind.CONFIG) {
            to.put(place, new PolicyRecords(parser, namespace, place.service, row));
        } else if (to.containsKey(place)) {
            to.get(place).add(kind, key, row);
        }
    }

    @Override
    public void loaded(long revision) {
        Map<String, Policies> all = new ConcurrentHashMap<>();
        heldBytes = 0;
        loading.forEach((place, records) -> show(all, place, records));
        loading = new HashMap<>();
        published = all;
        memory.setHeldBytes(heldBytes);
        listeners.forEach(Listener::replaced);
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        Map<ServiceKey, PolicyRecords> written = new HashMap<>();
        changes.stream()
                .sorted(Comparator.comparing(change -> change.kind() != RecordKind.CONFIG))
                .forEachOrdered(change -> {
                    KeyRecord current = change.current();
                    if (current != null) {
                        collect(written, change.namespace(), change.kind(), change.key(), current);
                    }
                });
        written.forEach((place, records) -> show(published, place, records));
        memory.setHeldBytes(heldBytes);
        withDependents(written.keySet())
                .forEach(place -> listeners.forEach(listener -> listener.changed(place.namespace, place.service)));
    }

    /** Adds the services whose {@linkplain ResolvedPolicy resolved policies} include one of the changed ones. */
    private Set<ServiceKey> withDependents(Set<ServiceKey> changed) {
        Set<ServiceKey> all = new HashSet<>(changed);
        for (String namespace : changed.stream().map(ServiceKey::namespace).collect(Collectors.toSet())) {
            boolean grown = true;
            for (int depth = 0; grown && depth < Limits.TRAFFIC_MERGED_DEPTH; depth++) {
                grown = all.addAll(Stream.concat(
                                policies(namespace).values().stream(),
                                canaries(namespace).values().stream().map(CanaryPolicy::version))
                        .map(TrafficVersion::getPolicy)
                        .filter(policy -> ResolvedPolicy.leadsTo(policy)
                                .anyMatch(target -> all.contains(new ServiceKey(namespace, target))))
                        .map(policy -> new ServiceKey(namespace, policy.getService()))
                        .toList());
            }
        }
        return all;
    }

    private void show(Map<String, Policies> all, ServiceKey place, PolicyRecords records) {
        Policies policies = all.computeIfAbsent(place.namespace, name -> new Policies());
        heldBytes -= bytes(policies, place.service);
        // Update in this order, so that a canary caller never sees the old version during a promotion.
        policies.newest.compute(place.service, (service, before) -> records.newest(before));
        policies.canaries.compute(place.service, (service, before) -> records.canary(before));
        heldBytes += bytes(policies, place.service);
    }

    private static long bytes(Policies policies, String service) {
        CanaryPolicy canary = policies.canaries.get(service);
        return bytes(policies.newest.get(service))
                + (canary == null ? 0 : bytes(canary.version()) + (long) FIELDS_FACTOR * canary.ruleBytes());
    }

    private static long bytes(@Nullable TrafficVersion version) {
        return version == null ? 0 : POLICY_BYTES + (long) FIELDS_FACTOR * version.getSerializedSize();
    }
}
