package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.HeapScale;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.names.EntryName;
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

    private final Listener listener;
    private volatile ViewState current;
    private ViewReload reload;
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
        this.current = new ViewState(new ContentCache(maxHeldBytes));
        this.reload = new ViewReload(current);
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
        return current.contents.heldBytes();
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
        reload = new ViewReload(current);
    }

    @Override
    public void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        reload.load(namespace, kind, key, present);
    }

    @Override
    public synchronized void loaded(long at) {
        current = reload.finish();
        // This frees the previous state.
        loading();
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
                    current.putSchema(name, change.current());
                    memory.replaced(before, current.schemas.get(name));
                }
                case CONFIG_POLICY -> {
                    int before = current.policies.size();
                    current.putPolicy(name, change.current());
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
            store(after);
            states.add(after);
        }
        revision = at;
        if (!states.isEmpty()) {
            listener.changed(at, states);
        }
    }

    private void store(EntryState after) {
        EntryName name = after.name();
        EntryState before = current.entries.get(name);
        EntryState stored = current.contents.replace(before, after);
        if (after.isLive()) {
            current.entries.put(name, stored);
        } else {
            current.entries.remove(name);
        }
        if (after.canaryRecord() == null) {
            current.canaries.remove(name);
        } else {
            current.canaries.add(name);
        }
        references.changed(after);
        // Count the state as stored, which may be without its content.
        memory.replaced(before, current.entries.get(name));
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
        return gray == null ? after : after.withCanary(gray.current(), at);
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
}
