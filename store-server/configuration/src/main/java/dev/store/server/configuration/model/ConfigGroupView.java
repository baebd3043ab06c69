package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.store.api.v1.ConfigCause;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.Put;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.kernel.records.RecordChange;
import dev.store.server.kernel.records.RecordView;
import dev.store.server.kernel.records.ViewMemory;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory view of the stable and canary versions of the configuration entries in one group, in parsed form. Only the
 * feed thread changes it, and any thread may read it.
 *
 * @param <V> a parsed version
 * @param <N> the entries of one namespace, in a structure that allows concurrent reads
 */
public abstract class ConfigGroupView<V, N> implements RecordView {
    /** The ratio of a version's heap size to its encoded size. It is lower for long strings. */
    protected static final long FIELDS_FACTOR = 13;

    private static final Set<RecordKind> KINDS =
            EnumSet.of(RecordKind.CONFIG, RecordKind.CONFIG_VERSION, RecordKind.CONFIG_GRAY);

    /** Identifies an entry of the group. */
    public record EntryKey(String namespace, String name) {}

    private final String group;
    private final ViewMemory memory;
    private final Supplier<N> emptyNamespace;

    /** A reload replaces the whole map, so that readers never see a partial load. */
    private volatile Map<String, N> published = new ConcurrentHashMap<>();

    // Accessed only by the feed thread.
    private Map<EntryKey, EntryRecords> loading = new HashMap<>();
    private long heldBytes;

    protected ConfigGroupView(String group, ViewMemory memory, Supplier<N> emptyNamespace) {
        this.group = group;
        this.memory = memory;
        this.emptyNamespace = emptyNamespace;
    }

    /** Parses a version; null if the view ignores it. */
    protected abstract @Nullable V parse(EntryKey entry, long number, long revision, ConfigVersionRecord stored);

    /** Applies the records of an entry to its namespace, and returns the change in heap usage, in bytes. */
    protected abstract long update(N entries, String name, EntryRecords records);

    protected abstract boolean isEmpty(N entries);

    /** Whether a put of this record must be refused when the memory budget is exhausted. */
    protected abstract boolean grows(EntryKey entry, RecordKind kind);

    /** Called when the changes of a revision are visible. */
    protected abstract void onChanged(Set<EntryKey> entries, long revision);

    /** Called when a reload is visible, with the namespaces from before and after it. */
    protected abstract void onReloaded(Set<String> namespaces);

    protected final Map<String, N> byNamespace() {
        return published;
    }

    @Override
    public final Set<RecordKind> kinds() {
        return KINDS;
    }

    @Override
    public final ViewMemory memory() {
        return memory;
    }

    @Override
    public final boolean needsMemory(String namespace, RecordKind kind, Put put) {
        EntryKey entry = entryOf(namespace, kind, put.getKey());
        return entry != null && grows(entry, kind);
    }

    @Override
    public final void loading() {
        loading = new HashMap<>();
    }

    @Override
    public final void load(String namespace, RecordKind kind, ByteString key, KeyRecord present) {
        collect(loading, namespace, kind, key, present);
    }

    @Override
    public final void loaded(long revision) {
        Map<String, N> all = new ConcurrentHashMap<>();
        Set<String> namespaces = new HashSet<>(published.keySet());
        heldBytes = 0;
        updateAll(all, loading);
        loading = new HashMap<>();
        published = all;
        namespaces.addAll(all.keySet());
        onReloaded(namespaces);
    }

    @Override
    public final void apply(long revision, List<RecordChange> changes) {
        Map<EntryKey, EntryRecords> written = new HashMap<>();
        changes.stream()
                .sorted(Comparator.comparing(change -> change.kind() != RecordKind.CONFIG))
                .forEachOrdered(
                        change -> collect(written, change.namespace(), change.kind(), change.key(), change.current()));
        updateAll(published, written);
        onChanged(written.keySet(), revision);
    }

    /** The entry that a record belongs to; null if it is in another group. */
    private @Nullable EntryKey entryOf(String namespace, RecordKind kind, ByteString key) {
        return key.startsWith(RecordKey.of(kind, group))
                ? new EntryKey(namespace, RecordKey.parts(key, 2).get(1))
                : null;
    }

    /** An entry record must precede the entry's other records, as it does in key order. */
    private void collect(
            Map<EntryKey, EntryRecords> to,
            String namespace,
            RecordKind kind,
            ByteString key,
            @Nullable KeyRecord row) {
        EntryKey entry = entryOf(namespace, kind, key);
        if (entry != null && kind == RecordKind.CONFIG) {
            to.put(entry, new EntryRecords(entry, row));
        } else if (entry != null && row != null && to.containsKey(entry)) {
            to.get(entry).add(kind, key, row);
        }
    }

    private void updateAll(Map<String, N> namespaces, Map<EntryKey, EntryRecords> written) {
        written.forEach((entry, records) -> {
            N entries = namespaces.computeIfAbsent(entry.namespace, name -> emptyNamespace.get());
            heldBytes += update(entries, entry.name, records);
            if (isEmpty(entries)) {
                namespaces.remove(entry.namespace);
            }
        });
        memory.setHeldBytes(heldBytes);
    }

    /** The records of one entry, from the changes of one revision or from a full load. */
    protected final class EntryRecords {
        private final EntryKey entry;
        private final String path;
        private final long stableNumber;
        private final long canaryNumber;

        /** The versions in use, by number. The value is null for a version that the view ignores. */
        private final Map<Long, @Nullable V> versions = new HashMap<>();

        private @Nullable ConfigGrayRule rule;

        private EntryRecords(EntryKey entry, @Nullable KeyRecord row) {
            this.entry = entry;
            this.path = group + "/" + entry.name;
            ConfigRecord stored = row == null ? ConfigRecord.getDefaultInstance() : decode(ConfigRecord.parser(), row);
            this.stableNumber = stored.getDeleted() ? 0 : stored.getNewestVersion();
            this.canaryNumber = stored.getGrayVersion();
        }

        /** The stable version after these records, given the one before them. */
        public @Nullable V stable(@Nullable V before) {
            return stableNumber == 0 ? null : versions.getOrDefault(stableNumber, before);
        }

        /** The canary release after these records, given the one before them. Each change of it writes its rule. */
        public @Nullable CanaryVersion<V> canary(@Nullable CanaryVersion<V> before) {
            if (canaryNumber == 0) {
                return null;
            }
            if (rule == null) {
                return before;
            }
            V version = versions.getOrDefault(canaryNumber, before == null ? null : before.version());
            return version == null
                    ? null
                    : new CanaryVersion<>(
                            version, new CanaryRule(entry.namespace, path, rule), rule.getSerializedSize());
        }

        private void add(RecordKind kind, ByteString key, KeyRecord row) {
            if (kind == RecordKind.CONFIG_GRAY) {
                rule = decode(ConfigGrayRecord.parser(), row).getRule();
            } else if (kind == RecordKind.CONFIG_VERSION) {
                long number = RecordKey.number(key);
                if (number == stableNumber || number == canaryNumber) {
                    ConfigVersionRecord stored = decode(ConfigVersionRecord.parser(), row);
                    // The canary version of a staged release can be a deletion. Proxies get such a release when it is
                    // promoted.
                    boolean deletion = stored.getCause() == ConfigCause.CONFIG_CAUSE_DELETE;
                    versions.put(number, deletion ? null : parse(entry, number, row.modRevision(), stored));
                }
            }
        }

        private <R> R decode(Parser<R> parser, KeyRecord row) {
            try {
                return parser.parseFrom(row.value());
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("a record of configuration entry " + path + " cannot be parsed", e);
            }
        }
    }
}
