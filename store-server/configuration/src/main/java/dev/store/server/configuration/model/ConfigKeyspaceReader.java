package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigReleaseChange;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.ConfigGrayRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigReleaseStepRecord;
import dev.store.raft.v1.ConfigVersionRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads configuration from one keyspace view: old versions, and content that the in-memory view does not hold. */
public final class ConfigKeyspaceReader {
    private final KeyspaceView view;
    /** The revision to read at; 0 means the view's revision. */
    private final long revision;

    /** One read can ask for the rule of a release once for each of its entries. */
    private final Map<StagedRelease.Id, CanaryRule> releaseRules = new HashMap<>();

    public ConfigKeyspaceReader(KeyspaceView view) {
        this(view, 0);
    }

    /** Reads at a past revision; 0 means the view's revision. */
    public ConfigKeyspaceReader(KeyspaceView view, long revision) {
        this.view = view;
        this.revision = revision;
    }

    public long revision() {
        return revision == 0 ? view.revision() : revision;
    }

    /** The record of an entry. Fails with {@code CONFIG_NOT_FOUND} if the entry has never existed or was purged. */
    public ConfigRecord entry(EntryName name) {
        return find(name).orElseThrow(() -> notFound(name));
    }

    /** Whether an entry has been secret at any time since the revision that is read, even if it has been purged since. */
    public boolean hasBecomeSecret(EntryName name) {
        boolean[] secret = {false};
        view.changes(Scope.records(name.namespace()).key(name.key(RecordKind.CONFIG)), view.revision(), change -> {
            KeyRecord row = change.current();
            secret[0] = row != null && parse(name, row).getSecret();
            return !secret[0] && change.revision() > revision();
        });
        return secret[0];
    }

    public Optional<ConfigRecord> find(EntryName name) {
        return head(name).map(StoredHead::record);
    }

    /** The head record of a live or deleted entry. */
    public Optional<StoredHead> head(EntryName name) {
        return head(name, RecordKind.CONFIG).or(() -> head(name, RecordKind.CONFIG_DELETED));
    }

    private Optional<StoredHead> head(EntryName name, RecordKind kind) {
        ByteString key = name.key(kind);
        return row(name, key).map(row -> StoredHead.of(name.namespace(), key, row));
    }

    /** The state of an entry, without a compiled canary rule. */
    public EntryState state(StoredHead head) {
        EntryName name = head.name();
        KeyRecord canary = head.record().getGrayVersion() == 0
                ? null
                : row(name, name.key(RecordKind.CONFIG_GRAY)).orElseThrow();
        return new EntryState(
                name,
                head.record(),
                head.revision(),
                loaded(name, head.record().getNewestVersion()),
                loaded(name, head.record().getGrayVersion()),
                canary == null ? null : parseGray(name, canary),
                canary == null ? 0 : canary.modRevision(),
                null,
                head.revision());
    }

    private @Nullable EntryVersion loaded(EntryName name, long number) {
        return number == 0
                ? null
                : findVersion(name, number)
                        .map(version -> new EntryVersion(version, true))
                        .orElse(null);
    }

    public List<StagedRelease> releases(String namespace) {
        return StagedRelease.all(view, namespace);
    }

    public Optional<StagedRelease> release(String namespace, long id) {
        return view.get(Scope.records(namespace).key(StagedRelease.key(id)), revision)
                .map(row -> StagedRelease.of(namespace, row));
    }

    /** The changes of one step of a release; empty if that step has not been applied. */
    public List<ConfigReleaseChange> changes(StagedRelease release, int step) {
        return view.get(
                        Scope.records(release.namespace())
                                .key(StagedRelease.stepKey(release.value().getId(), step)),
                        revision)
                .map(row -> ConfigHeads.parse(ConfigReleaseStepRecord.parser(), row.value())
                        .getChangesList())
                .orElse(List.of());
    }

    /** The changes of all applied steps of a release. */
    public List<ConfigReleaseChange> changes(StagedRelease release) {
        return IntStream.range(0, release.value().getAppliedSteps())
                .boxed()
                .flatMap(step -> changes(release, step).stream())
                .toList();
    }

    /** The oldest retained version. The head record has only a lower bound, because the retention job does not rewrite it. */
    public long oldestVersion(EntryName name, ConfigRecord record) {
        long[] oldest = {record.getLastVersion()};
        versions(name, record.getFirstKept(), record.getLastVersion(), (number, row) -> {
            oldest[0] = number;
            return false;
        });
        return oldest[0];
    }

    /** A version of an entry. Fails with {@code VERSION_NOT_FOUND} if it never existed or was deleted by retention. */
    public ConfigEntry version(EntryName name, long number) {
        return findVersion(name, number).orElseThrow(() -> versionNotFound(name, number));
    }

    public Optional<ConfigEntry> findVersion(EntryName name, long number) {
        return row(name, name.versionKey(number))
                .map(row -> EntryVersion.read(name, number, row).entry());
    }

    /** The encrypted content of a version; empty if it is not secret. Fails like {@link #version}. */
    public ByteString sealedContent(EntryName name, long number) {
        KeyRecord row = row(name, name.versionKey(number)).orElseThrow(() -> versionNotFound(name, number));
        try {
            return ConfigVersionRecord.parseFrom(row.value()).getSealedContent();
        } catch (InvalidProtocolBufferException e) {
            throw corrupt(name, e);
        }
    }

    /** The number of the last non-canary version before {@code number}; 0 if none is retained. */
    public long previousStableVersion(EntryName name, ConfigRecord record, long number) {
        VersionNumbers numbers = VersionNumbers.of(record);
        long before = numbers.before(number, 1);
        while (before >= Math.max(1, record.getFirstKept())) {
            ConfigEntry version = findVersion(name, before).orElse(null);
            if (version != null && !version.getGray()) {
                return before;
            }
            before = numbers.before(before, 1);
        }
        return 0;
    }

    /** The number of the version that an instance should get; 0 if the entry does not exist for it. */
    public long versionFor(EntryName name, ConfigRecord record, CanaryCandidate instance) {
        if (record.getGrayVersion() != 0) {
            Optional<KeyRecord> row = row(name, name.key(RecordKind.CONFIG_GRAY));
            if (row.isPresent()) {
                ConfigGrayRecord gray = parseGray(name, row.get());
                CanaryRule rule = gray.getRelease() == 0
                        ? CanaryRule.of(name, gray.getRule())
                        : releaseRules.computeIfAbsent(
                                new StagedRelease.Id(name.namespace(), gray.getRelease()),
                                id -> release(id.namespace(), id.number())
                                        .map(StagedRelease::rule)
                                        .orElse(CanaryRule.NO_INSTANCE));
                if (rule.selects(instance)) {
                    return gray.getDeletion() ? 0 : gray.getVersion();
                }
            }
        }
        return record.getDeleted() ? 0 : record.getNewestVersion();
    }

    /** Scans an inclusive range of versions in ascending order, until the reader returns false. */
    public void versions(EntryName name, long from, long to, BiPredicate<Long, KeyRecord> reader) {
        scan(name.namespace(), name.versionKey(from), name.versionKey(to + 1), (key, row) -> {
            return reader.test(RecordKey.number(key), row);
        });
    }

    /**
     * Scans the entries of a group that follow {@code after}, until the reader returns false. An empty group means all
     * groups. Archived entries are left out.
     */
    public void entries(
            String namespace, String group, @Nullable EntryName after, BiPredicate<EntryName, ConfigRecord> reader) {
        entries(namespace, group, after, false, head -> reader.test(head.name(), head.record()));
    }

    /** Like the other overload, but can merge the archived entries into the order. */
    public void entries(
            String namespace,
            String group,
            @Nullable EntryName after,
            boolean withArchived,
            Predicate<StoredHead> reader) {
        try (KeyspaceView.KeyCursor current = heads(RecordKind.CONFIG, namespace, group, after);
                KeyspaceView.KeyCursor archived =
                        withArchived ? heads(RecordKind.CONFIG_DELETED, namespace, group, after) : null) {
            StoredHead left = next(namespace, current);
            StoredHead right = next(namespace, archived);
            boolean more = true;
            while (more) {
                if (left != null && (right == null || left.name().compareTo(right.name()) < 0)) {
                    more = reader.test(left);
                    left = next(namespace, current);
                } else {
                    more = right != null && reader.test(right);
                    right = more ? next(namespace, archived) : null;
                }
            }
        }
    }

    /** Returns null if no entry of the group can follow {@code after}. */
    private KeyspaceView.@Nullable KeyCursor heads(
            RecordKind kind, String namespace, String group, @Nullable EntryName after) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        ByteString prefix = group.isEmpty() ? RecordKey.of(kind) : RecordKey.of(kind, group);
        ByteString start =
                after == null ? prefix : Collections.max(List.of(prefix, KeyRange.successor(after.key(kind))), order);
        ByteString end = KeyRange.successor(prefix);
        Scope scope = Scope.records(namespace);
        return order.compare(start, end) < 0
                ? view.scan(new KeyRange(scope.key(start), scope.key(end)), revision)
                : null;
    }

    private static @Nullable StoredHead next(String namespace, KeyspaceView.@Nullable KeyCursor heads) {
        return heads != null && heads.next()
                ? StoredHead.of(namespace, ScopedKey.key(heads.scopedKey()), heads.keyRecord())
                : null;
    }

    private void scan(String namespace, ByteString start, ByteString end, BiPredicate<ByteString, KeyRecord> reader) {
        Scope scope = Scope.records(namespace);
        try (KeyspaceView.KeyCursor cursor = view.scan(new KeyRange(scope.key(start), scope.key(end)), revision)) {
            while (cursor.next()) {
                if (!reader.test(ScopedKey.key(cursor.scopedKey()), cursor.keyRecord())) {
                    return;
                }
            }
        }
    }

    /** Any record in the namespace of an entry. */
    public Optional<KeyRecord> row(EntryName name, ByteString key) {
        return view.get(Scope.records(name.namespace()).key(key), revision);
    }

    static ConfigRecord parse(EntryName name, KeyRecord row) {
        try {
            return ConfigRecord.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw corrupt(name, e);
        }
    }

    static ConfigGrayRecord parseGray(EntryName name, KeyRecord row) {
        try {
            return ConfigGrayRecord.parseFrom(row.value());
        } catch (InvalidProtocolBufferException e) {
            throw corrupt(name, e);
        }
    }

    /** Only members write records, so a record that cannot be parsed is a bug. */
    public static IllegalStateException corrupt(EntryName name, InvalidProtocolBufferException cause) {
        return new IllegalStateException("a record of configuration entry " + name + " cannot be parsed", cause);
    }

    public static StoreException notFound(EntryName name) {
        return new StoreException(
                ErrorCode.CONFIG_NOT_FOUND,
                "entry: " + name + " (expected: an existing entry in namespace " + name.namespace() + ")");
    }

    private StoreException versionNotFound(EntryName name, long number) {
        ConfigRecord record = entry(name);
        long oldest = oldestVersion(name, record);
        return new StoreException(
                ErrorCode.VERSION_NOT_FOUND,
                "version: " + number + " of " + name + " (expected: " + oldest + " to " + record.getLastVersion()
                        + ", the retained versions)",
                Map.of("first_kept", String.valueOf(oldest)),
                null);
    }
}
