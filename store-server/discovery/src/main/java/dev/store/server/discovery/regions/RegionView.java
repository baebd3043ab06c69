package dev.store.server.discovery.regions;

import com.google.common.collect.Collections2;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.GroupHome;
import dev.store.api.v1.Put;
import dev.store.api.v1.RegionLink;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.v1.RegionImportRecord;
import dev.store.raft.v1.RegionLinkRecord;
import dev.store.raft.v1.RegionSyncRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The in-memory view of this cluster's links and imports. Only the feed thread writes it. */
public final class RegionView implements RecordView {

    /** A record with the revision of its last write, which is 0 if it does not exist. */
    public record Stored<T>(T value, long revision) {}

    private record SyncId(String namespace, ByteString key) {}

    private record GroupId(String namespace, String group) {}

    private static final class State {
        final NavigableMap<String, Stored<RegionLink>> links = new ConcurrentSkipListMap<>();
        final NavigableMap<ImportId, Stored<RegionImportRecord>> imports = new ConcurrentSkipListMap<>();
        final Map<SyncId, Stored<RegionSyncRecord>> syncs = new ConcurrentHashMap<>();
        final Map<GroupId, Stored<GroupHome>> homes = new ConcurrentHashMap<>();
        volatile boolean evacuated;
    }

    private static final int IMPORT_BYTES = 2_000;
    private static final Stored<GroupHome> NEVER_MOVED = new Stored<>(GroupHome.getDefaultInstance(), 0);

    private final String own;
    private final ViewMemory memory = ViewMemory.part("imports from other regions", 100);
    private volatile State current = new State();
    private State loading = new State();

    /** @param own the name of this region; empty if it has none */
    public RegionView(String own) {
        this.own = own;
    }

    /** The name of this region; empty if it has none. */
    public String own() {
        return own;
    }

    public static ByteString linkKey(String region) {
        return RecordKey.of(RecordKind.REGION_LINK, region);
    }

    /** A live view of the links, by region. */
    public NavigableMap<String, Stored<RegionLink>> links() {
        return current.links;
    }

    /** A live view of the imports. */
    public NavigableMap<ImportId, Stored<RegionImportRecord>> imports() {
        return current.imports;
    }

    /** A live view of the imports of one namespace. */
    public NavigableMap<ImportId, Stored<RegionImportRecord>> imports(String namespace) {
        return current.imports.subMap(new ImportId(namespace, ""), true, new ImportId(namespace, "~"), false);
    }

    public Stored<RegionImportRecord> imported(ImportId id) {
        return current.imports.getOrDefault(id, new Stored<>(RegionImportRecord.getDefaultInstance(), 0));
    }

    public Stored<RegionSyncRecord> sync(ImportId id, ImportId.Part part) {
        return current.syncs.getOrDefault(
                new SyncId(id.namespace(), id.syncKey(part)), new Stored<>(RegionSyncRecord.getDefaultInstance(), 0));
    }

    public boolean isEvacuated() {
        return current.evacuated;
    }

    public boolean importsService(ImportId id, String service) {
        return RegionNames.selects(imported(id).value().getSelection(), service);
    }

    /** The region from which a group is copied; empty if the group is this cluster's own. */
    public Optional<String> home(String namespace, String group) {
        return current.imports.isEmpty()
                ? Optional.empty()
                : imports(namespace).entrySet().stream()
                        .filter(one -> one.getValue()
                                .value()
                                .getSelection()
                                .getGroupsList()
                                .contains(group))
                        .map(one -> one.getKey().region())
                        .findFirst();
    }

    public static ByteString homeKey(String group) {
        return RecordKey.of(RecordKind.REGION_HOME, group);
    }

    /** The home of a group that has been detached; the default instance for any other group. */
    public Stored<GroupHome> moved(String namespace, String group) {
        return current.homes.getOrDefault(new GroupId(namespace, group), NEVER_MOVED);
    }

    /** A live view of the homes of all groups that have been detached. */
    public Collection<GroupHome> moved() {
        return Collections2.transform(current.homes.values(), Stored::value);
    }

    /** Fails unless this cluster can say which instances a service has in another region. */
    public void requireCopy(String namespace, String region, String service) {
        ImportId id = new ImportId(namespace, region);
        if (!importsService(id, service)) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND,
                    "service " + service + " of namespace " + namespace + " is not imported from region " + region
                            + "; see \"store region status\"");
        }
        requireCopy(namespace, region);
    }

    /** Fails unless a namespace has a complete copy of some services of a region. */
    public void requireCopy(String namespace, String region) {
        ImportId id = new ImportId(namespace, region);
        if (sync(id, ImportId.Part.SERVICES).value().getProvenAtMs() == 0) {
            throw new StoreException(
                    ErrorCode.REGION_NOT_FOUND, id + " has no services, or has not finished its first copy");
        }
    }

    /** Whether a group is a copy, for a job that reads the stored records. */
    public static boolean isImported(KeyspaceView view, String namespace, String group) {
        ByteString prefix = Scope.records(namespace).key(RecordKey.of(RecordKind.REGION_IMPORT));
        try (KeyspaceView.KeyCursor rows = view.scan(KeyRange.prefix(prefix), 0)) {
            while (rows.next()) {
                if (RegionImportRecord.parseFrom(rows.keyRecord().value())
                        .getSelection()
                        .getGroupsList()
                        .contains(group)) {
                    return true;
                }
            }
            return false;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an import of namespace " + namespace + " is damaged", e);
        }
    }

    @Override
    public Set<RecordKind> kinds() {
        return Set.of(
                RecordKind.REGION_LINK,
                RecordKind.REGION_IMPORT,
                RecordKind.REGION_SYNC,
                RecordKind.REGION_HOME,
                RecordKind.EVACUATION);
    }

    @Override
    public void loading() {
        loading = new State();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        take(loading, namespace, kind, key, present);
    }

    @Override
    public void loaded(long revision) {
        current = loading;
        memory.setHeldBytes((long) IMPORT_BYTES * current.imports.size());
    }

    @Override
    public ViewMemory memory() {
        return memory;
    }

    /** The number of these records is limited instead. */
    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        return false;
    }

    @Override
    public void apply(long revision, List<RecordChange> changes) {
        changes.forEach(change -> take(current, change.namespace(), change.kind(), change.key(), change.current()));
        memory.setHeldBytes((long) IMPORT_BYTES * current.imports.size());
    }

    private static void take(State state, String namespace, RecordKind kind, ByteString key, @Nullable KeyRecord row) {
        String name =
                kind == RecordKind.EVACUATION ? "" : RecordKey.parts(key, 1).get(0);
        switch (kind) {
            case REGION_LINK ->
                put(
                        state.links,
                        name,
                        row,
                        value -> RegionLinkRecord.parseFrom(value).getLink());
            case REGION_IMPORT -> put(state.imports, new ImportId(namespace, name), row, RegionImportRecord::parseFrom);
            case REGION_SYNC -> put(state.syncs, new SyncId(namespace, key), row, RegionSyncRecord::parseFrom);
            case REGION_HOME -> put(state.homes, new GroupId(namespace, name), row, GroupHome::parseFrom);
            default -> state.evacuated = row != null;
        }
    }

    private interface Decoder<T> {
        T decode(ByteString value) throws InvalidProtocolBufferException;
    }

    private static <K, T> void put(Map<K, Stored<T>> map, K key, @Nullable KeyRecord row, Decoder<T> decoder) {
        try {
            if (row == null) {
                map.remove(key);
            } else {
                map.put(key, new Stored<>(decoder.decode(row.value()), row.modRevision()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the record of " + key + " cannot be parsed", e);
        }
    }
}
