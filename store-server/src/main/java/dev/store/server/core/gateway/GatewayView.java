package dev.store.server.core.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.error.StoreException;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.core.canary.CanaryCandidate;
import dev.store.server.core.canary.CanaryRule;
import dev.store.server.core.records.RecordChange;
import dev.store.server.core.records.RecordView;
import dev.store.server.core.records.ViewMemory;
import dev.store.server.core.traffic.TrafficPolicies;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of all gateways, parsed from the configuration entries of their group. An entry that is not a valid
 * gateway, because an older member stored it, appears with its problem and without listeners.
 */
public final class GatewayView implements RecordView {

    private static final Set<RecordKind> KINDS =
            EnumSet.of(RecordKind.CONFIG, RecordKind.CONFIG_VERSION, RecordKind.CONFIG_GRAY);

    /** The fixed heap overhead of a gateway, and the ratio of heap size to encoded size, as for traffic policies. */
    private static final long GATEWAY_BYTES = 500;

    private static final int FIELDS_FACTOR = 13;

    private record Place(String namespace, String gateway) {}

    private final GatewayParser parser;
    private final ViewMemory memory = ViewMemory.part("gateways", 64);
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<String, NavigableMap<String, StoredGateway>> published = new ConcurrentHashMap<>();

    // Accessed only by the feed thread.
    private Map<Place, EntryRecords> loading = new HashMap<>();
    private long heldBytes;

    /** @param parser parses gateways */
    public GatewayView(GatewayParser parser) {
        this.parser = parser;
    }

    /** A live view of the gateways in a namespace, by name. */
    public NavigableMap<String, StoredGateway> gateways(String namespace) {
        return published.getOrDefault(namespace, Collections.emptyNavigableMap());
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
        published.forEach((own, gateways) -> gateways.values().stream()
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
    public Set<RecordKind> kinds() {
        return KINDS;
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        Place place = place(namespace, kind, put.getKey());
        return place != null
                && (kind == RecordKind.CONFIG_GRAY || !gateways(namespace).containsKey(place.gateway));
    }

    private static @Nullable Place place(String namespace, RecordKind kind, ByteString key) {
        return key.startsWith(RecordKey.of(kind, GatewayParser.GROUP))
                ? new Place(namespace, RecordKey.parts(key, 2).get(1))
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
            Map<Place, EntryRecords> to, String namespace, RecordKind kind, ByteString key, KeyRecord row) {
        Place place = place(namespace, kind, key);
        if (place != null && kind == RecordKind.CONFIG) {
            to.put(place, new EntryRecords(place, parse(ConfigRecord.parser(), row)));
        } else if (place != null && to.containsKey(place)) {
            to.get(place).add(kind, key, row);
        }
    }

    @Override
    public void loaded(long revision) {
        Map<String, NavigableMap<String, StoredGateway>> all = new ConcurrentHashMap<>();
        Set<String> namespaces = new HashSet<>(published.keySet());
        heldBytes = 0;
        loading.values().forEach(records -> show(all, records));
        loading = new HashMap<>();
        published = all;
        namespaces.addAll(all.keySet());
        announce(namespaces);
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        Map<Place, EntryRecords> written = new HashMap<>();
        changes.stream()
                .filter(change -> place(change.namespace(), change.kind(), change.key()) != null)
                .sorted(Comparator.comparing(change -> change.kind() != RecordKind.CONFIG))
                .forEachOrdered(change -> {
                    KeyRecord current = change.current();
                    if (current != null) {
                        collect(written, change.namespace(), change.kind(), change.key(), current);
                    }
                });
        written.values().forEach(records -> show(published, records));
        announce(written.keySet().stream().map(Place::namespace).collect(Collectors.toSet()));
    }

    private void announce(Set<String> namespaces) {
        memory.setHeldBytes(heldBytes);
        namespaces.forEach(namespace -> listeners.forEach(listener -> listener.accept(namespace)));
    }

    private void show(Map<String, NavigableMap<String, StoredGateway>> all, EntryRecords records) {
        NavigableMap<String, StoredGateway> gateways =
                all.computeIfAbsent(records.place.namespace, name -> new ConcurrentSkipListMap<>());
        StoredGateway before = gateways.getOrDefault(records.place.gateway, new StoredGateway(null, null, null));
        StoredGateway after = records.after(before);
        heldBytes += bytes(after) - bytes(before);
        if (after.specs().findAny().isEmpty()) {
            gateways.remove(records.place.gateway);
        } else {
            gateways.put(records.place.gateway, after);
        }
    }

    private static long bytes(StoredGateway gateway) {
        return gateway.specs()
                .mapToLong(spec -> GATEWAY_BYTES + (long) FIELDS_FACTOR * spec.getSerializedSize())
                .sum();
    }

    private static <R> R parse(Parser<R> parser, KeyRecord row) {
        try {
            return parser.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record of a gateway's configuration entry cannot be parsed", e);
        }
    }

    /** The records of one entry, from the changes of one revision or from a full load. */
    private final class EntryRecords {
        private final Place place;
        private final long stableNumber;
        private final long canaryNumber;
        private final Map<Long, GatewayVersion> versions = new HashMap<>();
        private @Nullable CanaryRule rule;

        EntryRecords(Place place, ConfigRecord entry) {
            this.place = place;
            this.stableNumber = entry.getDeleted() ? 0 : entry.getNewestVersion();
            this.canaryNumber = entry.getGrayVersion();
        }

        void add(RecordKind kind, ByteString key, KeyRecord row) {
            if (kind == RecordKind.CONFIG_GRAY) {
                rule = new CanaryRule(
                        place.namespace,
                        GatewayParser.GROUP + "/" + place.gateway,
                        parse(ConfigGrayRecord.parser(), row).getRule());
                return;
            }
            long number = RecordKey.number(key);
            if (number == stableNumber || number == canaryNumber) {
                ConfigVersionRecord stored = parse(ConfigVersionRecord.parser(), row);
                GatewayVersion.Builder version =
                        GatewayVersion.newBuilder().setVersion(number).setRevision(row.modRevision());
                try {
                    version.setSpec(parser.read(place.gateway, stored.getType(), stored.getContent()));
                } catch (StoreException e) {
                    version.setSpec(GatewaySpec.newBuilder().setGateway(place.gateway))
                            .setProblem(String.valueOf(e.getMessage()));
                }
                versions.put(number, version.build());
            }
        }

        StoredGateway after(StoredGateway before) {
            GatewayVersion stable = stableNumber == 0 ? null : versions.getOrDefault(stableNumber, before.stable());
            return canaryNumber == 0
                    ? new StoredGateway(stable, null, null)
                    : new StoredGateway(
                            stable,
                            versions.getOrDefault(canaryNumber, before.canary()),
                            rule == null ? before.rule() : rule);
        }
    }
}
