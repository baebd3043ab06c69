package dev.store.server.mesh.gateway;

import dev.store.api.error.StoreException;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.ConfigGroupView;
import dev.store.server.kernel.records.ViewMemory;
import dev.store.server.mesh.policy.TrafficPolicies;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of all gateways, parsed from the configuration entries of their group. An entry that is not a valid
 * gateway, because an older member stored it, appears with its problem and without listeners.
 */
public final class GatewayView extends ConfigGroupView<GatewayVersion, NavigableMap<String, StoredGateway>> {
    /** The fixed heap overhead of a gateway. */
    private static final long GATEWAY_BYTES = 500;

    private final GatewayParser parser;
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

    public GatewayView(GatewayParser parser) {
        super(GatewayParser.GROUP, ViewMemory.part("gateways", 64), ConcurrentSkipListMap::new);
        this.parser = parser;
    }

    /** A live view of the gateways in a namespace, by name. */
    public NavigableMap<String, StoredGateway> gateways(String namespace) {
        return byNamespace().getOrDefault(namespace, Collections.emptyNavigableMap());
    }

    /** The versions in use of the gateways of all namespaces. */
    Stream<GatewaySpec> specs() {
        return byNamespace().values().stream()
                .flatMap(gateways -> gateways.values().stream())
                .flatMap(StoredGateway::specs);
    }

    /** The version of a gateway that applies to a proxy; null if there is none. */
    public @Nullable GatewayVersion versionFor(CanaryCandidate proxy, String namespace, String gateway) {
        StoredGateway stored = gateways(namespace).get(gateway);
        return stored == null ? null : stored.versionFor(proxy);
    }

    /**
     * The headers that carry claims in the gateways that send requests to some services.
     *
     * @param isTarget tests the services of the namespace that a gateway's routes name
     */
    public Set<String> claimHeaders(String namespace, Predicate<String> isTarget) {
        Set<String> headers = new HashSet<>();
        byNamespace()
                .forEach((own, gateways) -> gateways.values().stream()
                        .flatMap(StoredGateway::specs)
                        .filter(spec -> !EffectiveRoute.claimHeaders(spec).isEmpty()
                                && targets(spec, own, namespace).anyMatch(isTarget))
                        .forEach(spec -> headers.addAll(EffectiveRoute.claimHeaders(spec))));
        return headers;
    }

    private static Stream<String> targets(GatewaySpec spec, String own, String namespace) {
        return EffectiveRoute.of(spec).stream()
                .filter(route -> route.namespace(own).equals(namespace))
                .flatMap(route -> TrafficPolicies.targets(EffectiveRoute.asTrafficRoute(route.route())));
    }

    /** Adds a listener, which gets each namespace whose gateways have changed. It runs on the feed thread. */
    public void listen(Consumer<String> listener) {
        listeners.add(listener);
    }

    @Override
    protected GatewayVersion parse(EntryKey entry, long number, long revision, ConfigVersionRecord stored) {
        GatewayVersion.Builder version =
                GatewayVersion.newBuilder().setVersion(number).setRevision(revision);
        try {
            version.setSpec(parser.read(entry.name(), stored.getType(), stored.getContent()));
        } catch (StoreException e) {
            version.setSpec(GatewaySpec.newBuilder().setGateway(entry.name()))
                    .setProblem(String.valueOf(e.getMessage()));
        }
        return version.build();
    }

    @Override
    protected boolean isEmpty(NavigableMap<String, StoredGateway> gateways) {
        return gateways.isEmpty();
    }

    @Override
    protected boolean grows(EntryKey entry, RecordKind kind) {
        return kind == RecordKind.CONFIG_GRAY || !gateways(entry.namespace()).containsKey(entry.name());
    }

    @Override
    protected void onReloaded(Set<String> namespaces) {
        listeners.forEach(namespaces::forEach);
    }

    @Override
    protected void onChanged(Set<EntryKey> entries, long revision) {
        onReloaded(entries.stream().map(EntryKey::namespace).collect(Collectors.toSet()));
    }

    @Override
    protected long update(NavigableMap<String, StoredGateway> gateways, String name, EntryRecords records) {
        StoredGateway before = gateways.getOrDefault(name, new StoredGateway(null, null));
        StoredGateway after = new StoredGateway(records.stable(before.stable()), records.canary(before.canary()));
        if (after.specs().findAny().isEmpty()) {
            gateways.remove(name);
        } else {
            gateways.put(name, after);
        }
        return bytes(after) - bytes(before);
    }

    private static long bytes(StoredGateway gateway) {
        return gateway.specs()
                .mapToLong(spec -> GATEWAY_BYTES + FIELDS_FACTOR * spec.getSerializedSize())
                .sum();
    }
}
