package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.Put;
import dev.store.raft.HeapScale;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory view of the newest version, canary release, schema and retention of every entry. It serves reads,
 * publication checks and subscribers. Old versions and deleted entries are only in the keyspace.
 *
 * <p>Content is cached up to a byte limit, and otherwise read from the keyspace on demand.
 */
public final class ConfigView implements RecordView {
    /** The limit on cached content, in bytes. */
    private static final long MAX_CACHED_BYTES = Math.min(256L << 20, HeapScale.cacheBytes());

    private static final Set<RecordKind> KINDS = Set.of(
            RecordKind.CONFIG,
            RecordKind.CONFIG_VERSION,
            RecordKind.CONFIG_GRAY,
            RecordKind.CONFIG_SCHEMA,
            RecordKind.CONFIG_POLICY,
            RecordKind.CONFIG_RELEASE);

    /** Receives changes on the feed thread, while the view is locked. */
    public interface Listener {
        /** Called with the entries that one revision changed. */
        void changed(long revision, List<EntryState> states);

        /** Called after the view was reloaded. It may have skipped revisions. */
        void reloaded(long revision);
    }

    /** The complete state of the view. A reload replaces it as a whole. */
    private static final class State {
        final NavigableMap<EntryName, EntryState> entries = new ConcurrentSkipListMap<>();
        final NavigableMap<EntryName, AttachedSchema> schemas = new ConcurrentSkipListMap<>();
        final NavigableMap<EntryName, ConfigPolicyRecord> policies = new ConcurrentSkipListMap<>();
        /** The entries with an active canary release. */
        final Set<EntryName> canaries = new ConcurrentSkipListSet<>();

        final ActiveReleases releases = new ActiveReleases();

        /** The bytes of cached content. */
        long heldBytes;
        /** The part of {@code heldBytes} that is not shared with the previous state. */
        long newBytes;
    }

    private final long maxHeldBytes;
    private final Listener listener;
    private volatile State current = new State();
    private State loading = new State();
    private long revision;
    private final GroupRevisions groupRevisions = new GroupRevisions();
    private final ReferenceIndex references =
            new ReferenceIndex(Runtime.getRuntime().maxMemory() / 32);
    private final ConfigMemory memory = new ConfigMemory(references);

    public ConfigView(Listener listener) {
        this(listener, MAX_CACHED_BYTES);
    }

    ConfigView(Listener listener, long maxHeldBytes) {
        this.listener = listener;
        this.maxHeldBytes = maxHeldBytes;
    }

    /** The state of an entry; null unless it is {@linkplain EntryState#isLive live}. */
    public @Nullable EntryState entry(EntryName name) {
        return current.entries.get(name);
    }

    /** The entries with an active canary release, in order. */
    public Stream<EntryState> canaries() {
        return current.canaries.stream().map(this::entry).filter(Objects::nonNull);
    }

    /** The staged releases that have not finished. */
    public ActiveReleases releases() {
        return current.releases;
    }

    /** The entries whose canary version belongs to a staged release, in order. */
    public List<EntryState> entriesOf(StagedRelease.Id release) {
        return canaries()
                .filter(state -> state.release() == release.number()
                        && state.name().namespace().equals(release.namespace()))
                .toList();
    }

    /** The entries after a name, in order, including those of later namespaces. */
    public NavigableMap<EntryName, EntryState> entriesAfter(EntryName after, boolean inclusive) {
        return current.entries.tailMap(after, inclusive);
    }

    /** A live view of all entries. */
    public Collection<EntryState> entries() {
        return current.entries.values();
    }

    /** The schemas starting at a name, in order. */
    public NavigableMap<EntryName, AttachedSchema> schemasFrom(EntryName from) {
        return current.schemas.tailMap(from, true);
    }

    public @Nullable AttachedSchema schema(EntryName name) {
        return current.schemas.get(name);
    }

    /** The retention policy of an entry, or else of its group; null if neither has one. */
    public @Nullable ConfigPolicyRecord policy(EntryName name) {
        ConfigPolicyRecord own = current.policies.get(name);
        return own != null ? own : current.policies.get(name.wholeGroup());
    }

    /** Runs a short action while the view is locked, and passes it the revision of the last change. */
    public synchronized void withStableState(java.util.function.LongConsumer action) {
        action.accept(revision);
    }

    public GroupRevisions groupRevisions() {
        return groupRevisions;
    }

    public ReferenceIndex references() {
        return references;
    }

    long heldBytes() {
        return current.heldBytes;
    }

    @Override
    public Set<RecordKind> kinds() {
        return KINDS;
    }

    @Override
    public ViewMemory memory() {
        return memory.budget();
    }

    @Override
    public boolean needsMemory(String namespace, RecordKind kind, Put put) {
        if (kind == RecordKind.CONFIG_RELEASE) {
            // The canary releases of its entries are refused in its place.
            return false;
        }
        EntryName name = EntryName.of(namespace, put.getKey());
        return switch (kind) {
            case CONFIG -> entry(name) == null;
            case CONFIG_SCHEMA -> {
                AttachedSchema before = schema(name);
                yield before == null || before.sizeBytes() < put.getValue().size();
            }
            case CONFIG_GRAY -> {
                EntryState state = entry(name);
                ConfigGrayRecord before = state == null ? null : state.canaryRecord();
                yield before == null
                        || before.getSerializedSize() < put.getValue().size();
            }
            default -> false;
        };
    }

    @Override
    public void loading() {
        loading = new State();
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        // The head record of an entry comes first, then its versions, and later its canary release.
        switch (kind) {
            case CONFIG -> {
                EntryName name = EntryName.of(namespace, key);
                ConfigRecord head = ConfigKeyspaceReader.parse(name, present);
                if (!ConfigHeads.isLive(head)) {
                    return;
                }
                EntryState known = unchanged(name, present);
                if (known != null) {
                    loading.heldBytes += bytes(known);
                }
                loading.entries.put(
                        name,
                        known != null
                                ? known
                                : new EntryState(
                                        name,
                                        head,
                                        present.modRevision(),
                                        null,
                                        null,
                                        null,
                                        0,
                                        null,
                                        present.modRevision()));
            }
            case CONFIG_GRAY -> {
                EntryName name = EntryName.of(namespace, key);
                EntryState before = Objects.requireNonNull(loading.entries.get(name), "entry of a canary release");
                loading.canaries.add(name);
                if (!isReused(before)) {
                    loading.entries.put(name, withCanary(before, present, before.canary(), present.modRevision()));
                }
            }
            case CONFIG_VERSION -> loadVersion(EntryName.of(namespace, key), RecordKey.number(key), present);
            case CONFIG_SCHEMA -> putSchema(loading, EntryName.of(namespace, key), present);
            case CONFIG_POLICY -> putPolicy(loading, EntryName.of(namespace, key), present);
            case CONFIG_RELEASE -> loading.releases.update(namespace, key, present);
            default -> {
                // The record belongs to another module.
            }
        }
    }

    /**
     * Returns the existing state of an entry if it is still current, or null. Every change to an entry rewrites this
     * record, so comparing its revision is enough. Reusing the state keeps a reload from needing twice the memory.
     */
    private @Nullable EntryState unchanged(EntryName name, KeyRecord present) {
        EntryState before = current.entries.get(name);
        return before != null
                        && before.modRevision() == present.modRevision()
                        && isHeld(before.newest())
                        && isHeld(before.canary())
                        && loading.heldBytes + bytes(before) <= maxHeldBytes
                ? before
                : null;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isReused(EntryState state) {
        // Compare by identity: an equal state that was just read is not complete yet.
        return state == current.entries.get(state.name());
    }

    private static boolean isHeld(@Nullable EntryVersion version) {
        return version == null || version.cached();
    }

    private void loadVersion(EntryName name, long number, KeyRecord present) {
        EntryState state = Objects.requireNonNull(loading.entries.get(name), "entry of a version");
        if (isReused(state)) {
            return;
        }
        boolean newest = state.record().getNewestVersion() == number;
        boolean gray = state.record().getGrayVersion() == number;
        if (newest || gray) {
            EntryVersion version = held(EntryVersion.read(name, number, present), current.entries.get(name));
            loading.entries.put(
                    name,
                    new EntryState(
                            name,
                            state.record(),
                            state.modRevision(),
                            newest ? version : state.newest(),
                            gray ? version : state.canary(),
                            state.canaryRecord(),
                            state.canaryModRevision(),
                            state.rule(),
                            state.revision()));
        }
    }

    @Override
    public synchronized void loaded(long at) {
        loading.canaries.forEach(
                name -> loading.entries.computeIfPresent(name, (_, state) -> loading.releases.withRule(state)));
        current = loading;
        loading = new State();
        revision = at;
        groupRevisions.changedAll(at);
        references.reloaded(current.entries.values());
        memory.loaded(current.entries.values(), current.schemas.values(), current.policies.size());
        listener.reloaded(at);
    }

    @Override
    public synchronized void apply(long at, List<RecordChange> changes) {
        Map<ByteString, RecordChange> versions = new HashMap<>();
        Set<EntryName> touched = new TreeSet<>();
        Map<EntryName, RecordChange> entries = new HashMap<>();
        Map<EntryName, RecordChange> grays = new HashMap<>();
        for (RecordChange change : changes) {
            if (change.kind() == RecordKind.CONFIG_RELEASE) {
                current.releases
                        .update(change.namespace(), change.key(), change.current())
                        .ifPresent(moved -> entriesOf(moved).forEach(state -> touched.add(state.name())));
                continue;
            }
            EntryName name = EntryName.of(change.namespace(), change.key());
            groupRevisions.changed(name, at);
            switch (change.kind()) {
                case CONFIG -> {
                    entries.put(name, change);
                    // Subscribers already know of a deletion when its head record is archived.
                    if (change.current() != null || current.entries.containsKey(name)) {
                        touched.add(name);
                    }
                }
                case CONFIG_GRAY -> {
                    grays.put(name, change);
                    touched.add(name);
                }
                case CONFIG_VERSION -> {
                    if (change.current() != null) {
                        versions.put(change.key(), change);
                    }
                }
                case CONFIG_SCHEMA -> {
                    AttachedSchema before = current.schemas.get(name);
                    putSchema(current, name, change.current());
                    memory.replaced(before, current.schemas.get(name));
                }
                case CONFIG_POLICY -> {
                    int before = current.policies.size();
                    putPolicy(current, name, change.current());
                    memory.policies(current.policies.size() - before);
                }
                default -> {
                    // The record belongs to another module.
                }
            }
        }
        List<EntryState> states = new ArrayList<>(touched.size());
        for (EntryName name : touched) {
            EntryState after =
                    current.releases.withRule(changed(at, name, entries.get(name), grays.get(name), versions));
            EntryState before = after.isLive() ? current.entries.put(name, after) : current.entries.remove(name);
            if (after.canaryRecord() == null) {
                current.canaries.remove(name);
            } else {
                current.canaries.add(name);
            }
            account(before, after);
            references.changed(after);
            // Count the state as stored, which may be without its content.
            memory.replaced(before, current.entries.get(name));
            states.add(after);
        }
        revision = at;
        if (!states.isEmpty()) {
            listener.changed(at, states);
        }
    }

    private EntryState changed(
            long at,
            EntryName name,
            @Nullable RecordChange entry,
            @Nullable RecordChange gray,
            Map<ByteString, RecordChange> versions) {
        EntryState before = current.entries.get(name);
        ConfigRecord record;
        long modRevision;
        if (entry != null) {
            KeyRecord row = entry.current();
            if (row == null) {
                return EntryState.none(name);
            }
            record = ConfigKeyspaceReader.parse(name, row);
            modRevision = at;
        } else {
            EntryState known = Objects.requireNonNull(before, "entry of a canary release");
            record = known.record();
            modRevision = known.modRevision();
        }
        // A canary release can start on a deleted entry, which the view has dropped.
        boolean returns = before == null && record.getDeleted();
        EntryState after = new EntryState(
                name,
                record,
                modRevision,
                returns
                        ? EntryVersion.storedDeletion(name, record.getNewestVersion())
                        : version(name, record.getNewestVersion(), before, versions),
                version(name, record.getGrayVersion(), before, versions),
                before == null ? null : before.canaryRecord(),
                before == null ? 0 : before.canaryModRevision(),
                before == null ? null : before.rule(),
                at);
        return gray == null ? after : withCanary(after, gray.current(), after.canary(), at);
    }

    /** Finds a version of a changed entry, either in the writes of this revision or in the previous state. */
    private @Nullable EntryVersion version(
            EntryName name, long number, @Nullable EntryState before, Map<ByteString, RecordChange> versions) {
        if (number == 0) {
            return null;
        }
        RecordChange written = versions.get(name.versionKey(number));
        if (written != null) {
            return EntryVersion.read(name, number, Objects.requireNonNull(written.current()));
        }
        if (before != null && before.newest() != null && before.newest().number() == number) {
            return before.newest();
        }
        if (before != null && before.canary() != null && before.canary().number() == number) {
            return before.canary();
        }
        throw new IllegalStateException("version " + number + " of entry " + name + " was never written");
    }

    private static EntryState withCanary(
            EntryState state, @Nullable KeyRecord row, @Nullable EntryVersion version, long revision) {
        ConfigGrayRecord gray = row == null ? null : ConfigKeyspaceReader.parseGray(state.name(), row);
        return new EntryState(
                state.name(),
                state.record(),
                state.modRevision(),
                state.newest(),
                version,
                gray,
                row == null ? 0 : row.modRevision(),
                gray == null ? null : CanaryRule.of(state.name(), gray.getRule()),
                revision);
    }

    /** Decides whether the content of a changed entry stays cached, and updates the byte count. */
    private void account(@Nullable EntryState before, EntryState after) {
        long released = before == null ? 0 : bytes(before);
        long wanted = bytes(after);
        if (wanted > released && current.heldBytes - released + wanted > maxHeldBytes) {
            EntryState slim = new EntryState(
                    after.name(),
                    after.record(),
                    after.modRevision(),
                    after.newest() == null ? null : after.newest().withoutContent(),
                    after.canary() == null ? null : after.canary().withoutContent(),
                    after.canaryRecord(),
                    after.canaryModRevision(),
                    after.rule(),
                    after.revision());
            current.entries.put(after.name(), slim);
            wanted = bytes(slim);
        }
        current.heldBytes += wanted - released;
    }

    private static long bytes(EntryState state) {
        return bytes(state.newest()) + bytes(state.canary());
    }

    private static long bytes(@Nullable EntryVersion version) {
        return version == null || !version.cached() ? 0 : version.entry().getSizeBytes();
    }

    /**
     * Decides whether content that is being loaded stays cached. The previous state is in memory until the reload
     * finishes, so unchanged content is shared with it, and both together must stay within the limit.
     */
    private EntryVersion held(EntryVersion version, @Nullable EntryState before) {
        long bytes = version.entry().getSizeBytes();
        if (loading.heldBytes + bytes > maxHeldBytes) {
            return version.withoutContent();
        }
        EntryVersion known = before == null ? null : same(version, before.newest(), before.canary());
        if (known == null) {
            if (current.heldBytes + loading.newBytes + bytes > maxHeldBytes) {
                return version.withoutContent();
            }
            loading.newBytes += bytes;
        }
        loading.heldBytes += bytes;
        return known == null ? version : known;
    }

    private static @Nullable EntryVersion same(EntryVersion version, @Nullable EntryVersion... known) {
        for (EntryVersion one : known) {
            if (version.equals(one)) {
                return one;
            }
        }
        return null;
    }

    private static void putSchema(State target, EntryName name, @Nullable KeyRecord row) {
        if (row == null) {
            target.schemas.remove(name);
            return;
        }
        try {
            target.schemas.put(name, new AttachedSchema(name, ConfigSchemaRecord.parseFrom(row.value()), row));
        } catch (InvalidProtocolBufferException e) {
            throw ConfigKeyspaceReader.corrupt(name, e);
        }
    }

    private static void putPolicy(State target, EntryName name, @Nullable KeyRecord row) {
        if (row == null) {
            target.policies.remove(name);
            return;
        }
        try {
            target.policies.put(name, ConfigPolicyRecord.parseFrom(row.value()));
        } catch (InvalidProtocolBufferException e) {
            throw ConfigKeyspaceReader.corrupt(name, e);
        }
    }
}
