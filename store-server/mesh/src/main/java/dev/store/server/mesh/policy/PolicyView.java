package dev.store.server.mesh.policy;

import com.google.common.collect.Sets;
import dev.store.api.Limits;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficVersion;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.model.CanaryVersion;
import dev.store.server.configuration.model.ConfigGroupView;
import dev.store.server.discovery.directory.RoutedSubset;
import dev.store.server.kernel.records.ViewMemory;
import java.util.Collections;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The in-memory view of all traffic policies, parsed from the configuration entries of their group. */
public final class PolicyView extends ConfigGroupView<TrafficVersion, PolicyView.Policies> implements TrafficPolicies {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyView.class);

    /** The fixed heap overhead of a policy. {@code PolicyMemoryTest} compares the estimate with the real heap. */
    private static final long POLICY_BYTES = 60;

    /** The policies of one namespace, by service. */
    record Policies(NavigableMap<String, TrafficVersion> newest, Map<String, CanaryVersion<TrafficVersion>> canaries) {
        Policies() {
            this(new ConcurrentSkipListMap<>(), new ConcurrentHashMap<>());
        }
    }

    /** Learns on the feed thread that the subsets of some services have changed. */
    public interface SubsetListener {
        void subsetsChanged(String namespace, Set<String> services, long revision);
    }

    private final PolicyParser parser;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private final SubsetListener subsetListener;

    /** Only the feed thread uses it. */
    private SubsetIndex subsets = new SubsetIndex();

    public PolicyView(PolicyParser parser, SubsetListener subsetListener) {
        super(PolicyParser.GROUP, ViewMemory.part("traffic policies", 32), Policies::new);
        this.parser = parser;
        this.subsetListener = subsetListener;
    }

    /** The subsets of a service in all policies that route to it. Only the feed thread calls it. */
    public List<RoutedSubset> subsetsOf(String namespace, String service) {
        return subsets.of(namespace, service, this);
    }

    private Set<String> index(String namespace, String service) {
        return subsets.update(namespace, service, List.of(stable(namespace, service), canary(namespace, service)));
    }

    @Override
    public boolean feedsOthers() {
        return true;
    }

    @Override
    public @Nullable TrafficVersion policy(String namespace, String service) {
        return policies(namespace).get(service);
    }

    @Override
    public NavigableMap<String, TrafficVersion> policies(String namespace) {
        Policies policies = byNamespace().get(namespace);
        return policies == null ? Collections.emptyNavigableMap() : policies.newest;
    }

    @Override
    public Map<String, CanaryVersion<TrafficVersion>> canaries(String namespace) {
        Policies policies = byNamespace().get(namespace);
        return policies == null ? Map.of() : policies.canaries;
    }

    @Override
    public Set<String> namespaces() {
        return byNamespace().keySet();
    }

    @Override
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** The number of policies in all namespaces. */
    public int count() {
        return byNamespace().values().stream()
                .mapToInt(policies -> policies.newest.size())
                .sum();
    }

    @Override
    protected @Nullable TrafficVersion parse(EntryKey entry, long number, long revision, ConfigVersionRecord stored) {
        try {
            return TrafficVersion.newBuilder()
                    .setPolicy(parser.read(entry.name(), stored.getType(), stored.getContent()))
                    .setVersion(number)
                    .setRevision(revision)
                    .build();
        } catch (StoreException e) {
            // The entry was published before this group was reserved for traffic policies.
            LOG.warn(
                    "ignoring an entry that is not a valid traffic policy: namespace={} entry={} version={}: {}",
                    entry.namespace(),
                    PolicyParser.GROUP + "/" + entry.name(),
                    number,
                    e.getMessage());
            return null;
        }
    }

    @Override
    protected boolean isEmpty(Policies policies) {
        return policies.newest.isEmpty() && policies.canaries.isEmpty();
    }

    @Override
    protected boolean grows(EntryKey entry, RecordKind kind) {
        return kind == RecordKind.CONFIG_GRAY
                ? !canaries(entry.namespace()).containsKey(entry.name())
                : kind == RecordKind.CONFIG && policy(entry.namespace(), entry.name()) == null;
    }

    @Override
    protected void onReloaded(Set<String> namespaces) {
        subsets = new SubsetIndex();
        byNamespace()
                .forEach((namespace, policies) -> Sets.union(policies.newest.keySet(), policies.canaries.keySet())
                        .forEach(service -> index(namespace, service)));
        listeners.forEach(Listener::replaced);
    }

    @Override
    protected void onChanged(Set<EntryKey> entries, long revision) {
        // Callers get the instances of a subset before the route that leads to it.
        entries.forEach(entry ->
                subsetListener.subsetsChanged(entry.namespace(), index(entry.namespace(), entry.name()), revision));
        withDependents(entries)
                .forEach(entry -> listeners.forEach(listener -> listener.changed(entry.namespace(), entry.name())));
    }

    /** Adds the services whose {@linkplain ResolvedPolicy resolved policies} include one of the changed ones. */
    private Set<EntryKey> withDependents(Set<EntryKey> changed) {
        Set<EntryKey> all = new HashSet<>(changed);
        for (String namespace : changed.stream().map(EntryKey::namespace).collect(Collectors.toSet())) {
            boolean grown = true;
            for (int depth = 0; grown && depth <= Limits.TRAFFIC_MERGED_DEPTH; depth++) {
                grown = all.addAll(Stream.concat(
                                policies(namespace).values().stream(),
                                canaries(namespace).values().stream().map(CanaryVersion::version))
                        .map(TrafficVersion::getPolicy)
                        .filter(policy -> ResolvedPolicy.dependsOn(policy)
                                .anyMatch(target -> all.contains(new EntryKey(namespace, target))))
                        .map(policy -> new EntryKey(namespace, policy.getService()))
                        .toList());
            }
        }
        return all;
    }

    @Override
    protected long update(Policies policies, String name, EntryRecords records) {
        long bytesBefore = bytes(policies, name);
        // Update in this order, so that a canary caller never sees the old version during a promotion.
        policies.newest.compute(name, (service, before) -> records.stable(before));
        policies.canaries.compute(name, (service, before) -> records.canary(before));
        return bytes(policies, name) - bytesBefore;
    }

    private static long bytes(Policies policies, String service) {
        CanaryVersion<TrafficVersion> canary = policies.canaries.get(service);
        return bytes(policies.newest.get(service))
                + (canary == null ? 0 : bytes(canary.version()) + FIELDS_FACTOR * canary.ruleBytes());
    }

    private static long bytes(@Nullable TrafficVersion version) {
        return version == null ? 0 : POLICY_BYTES + FIELDS_FACTOR * version.getSerializedSize();
    }
}
