package dev.store.server.dns;

import com.google.common.collect.Lists;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.ResolvedInstance;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.discovery.regions.RegionView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds services and nodes by name, in any letter case. The members of the cluster are the service {@code consul}, as in Consul. */
final class DnsNameLookup {
    static final String SERVERS = "consul";

    private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();

    private final ServiceDirectory services;
    private final ServiceDirectory called;
    private final RegionView regions;
    private final String datacenter;
    private final Supplier<ResolvedService> members;
    private final Executor indexer;
    private final LongSupplier nanos;
    private final Map<String, Cached> indexes = new ConcurrentHashMap<>();

    private record Cached(CompletableFuture<NameIndex> index, long createdAtNanos) {}

    /**
     * Creates the lookup.
     *
     * @param datacenter the name of this cluster, which is its region if it has one
     * @param indexer builds indexes; queries wait for it, so it must have no slow work
     */
    DnsNameLookup(
            ServiceDirectory services,
            RegionView regions,
            String datacenter,
            Supplier<ResolvedService> members,
            Executor indexer,
            LongSupplier nanos) {
        this.called = services.forCallers();
        this.regions = regions;
        this.datacenter = datacenter;
        this.services = services;
        this.members = members;
        this.indexer = indexer;
        this.nanos = nanos;
    }

    /** Whether a query names another region. */
    boolean isRemote(QueryName query) {
        return !query.datacenter().isEmpty() && !query.datacenter().equals(datacenter);
    }

    /** The region that a query is about. */
    String region(QueryName query) {
        return isRemote(query) ? query.datacenter() : datacenter;
    }

    String ownRegion() {
        return datacenter;
    }

    /** Fails if a query is about another region, of which this cluster does not know the service. */
    void requireKnown(QueryName query, String service) {
        if (isRemote(query)) {
            regions.requireCopy(query.namespace(), query.datacenter(), service);
        }
    }

    /** The services that have this name in some letter case. */
    List<ResolvedService> services(QueryName query, String name) {
        String namespace = query.namespace();
        boolean remote = isRemote(query);
        ServiceDirectory directory = remote ? services.ofRegion(query.datacenter()) : called;
        List<ResolvedService> found = directory.spellings(namespace, name).stream()
                .map(spelling -> directory.service(namespace, spelling))
                .filter(Objects::nonNull)
                .toList();
        boolean servers = !remote
                && name.equalsIgnoreCase(SERVERS)
                && namespace.equals(QueryName.DEFAULT)
                && found.stream().allMatch(service -> service.instances().isEmpty());
        return servers ? List.of(members.get()) : found;
    }

    /** The record of a node, else the newest instance on it; null if there is no such node. */
    @Nullable
    InstanceState node(String namespace, String name) {
        ResolvedInstance own = services.node(namespace, name);
        if (own != null) {
            return own.state();
        }
        List<InstanceState> instances = Lists.transform(services.onHost(namespace, name), ResolvedInstance::state);
        if (instances.isEmpty() && namespace.equals(QueryName.DEFAULT)) {
            instances = members.get().instances().stream()
                    .filter(member -> member.getInstance().getNode().equalsIgnoreCase(name))
                    .toList();
        }
        return instances.stream()
                .max(Comparator.comparingLong(InstanceState::getModRevision))
                .orElse(null);
    }

    /** An index of the namespace that is at most a second old. */
    CompletableFuture<NameIndex> index(String namespace) {
        if (!namespace.equals(QueryName.DEFAULT) && !services.namespaces().contains(namespace)) {
            // Otherwise every invented namespace would take memory.
            return CompletableFuture.completedFuture(NameIndex.EMPTY);
        }
        return indexes.compute(namespace, (name, known) -> {
                    long now = nanos.getAsLong();
                    return known != null && (now - known.createdAtNanos < MAX_AGE_NANOS || !known.index.isDone())
                            ? known
                            : new Cached(CompletableFuture.supplyAsync(() -> build(name), indexer), now);
                })
                .index;
    }

    /** Drops the indexes that no query can use any longer. */
    void dropOutdated() {
        long now = nanos.getAsLong();
        indexes.values().removeIf(known -> known.index.isDone() && now - known.createdAtNanos >= MAX_AGE_NANOS);
    }

    private NameIndex build(String namespace) {
        NameIndex index = new NameIndex();
        ResolvedService nodes = services.nodes(namespace);
        if (nodes != null) {
            nodes.instances()
                    .forEach(node ->
                            index.addNode(node.getInstance(), node.getInstance().getAddress()));
        }
        for (String name : services.names(namespace)) {
            ResolvedService service = services.service(namespace, name);
            if (service != null) {
                index.addService(service);
            }
        }
        if (namespace.equals(QueryName.DEFAULT)) {
            index.addService(members.get());
        }
        return index;
    }
}
