package dev.store.server.configuration.content.reference;

import dev.store.api.v1.ConfigEntry;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads and decrypts the versions in use from one keyspace view, caches them, and guards a write against changes. Not thread-safe. */
final class StoredContents {
    /** The limit on cached content. Parsed trees need many times as much. */
    private static final long MAX_CACHED_BYTES = 4L << 20;

    /** One condition on a group replaces this many on its entries, which keeps a command small. */
    private static final int CONDITIONS_PER_GROUP = 32;

    /** The numbers of the versions in use, and the revision of the head record; each is 0 if there is none. */
    private record Head(long newest, long canary, long revision) {}

    private record StoredVersion(EntryName name, long number) {}

    private record ProposedVersion(EntryName name, ConfigEntry entry) {}

    private final ConfigKeyspaceReader reader;
    private final Secrets secrets;
    private final Map<EntryName, Head> heads = new HashMap<>();
    private final Map<Record, Content> contents = new HashMap<>();
    private final Map<EntryName, Boolean> knownGroups = new HashMap<>();
    private final Set<EntryName> dependencies = new TreeSet<>();

    /** The caller holds the proposed entries anyway, so their references outlast the cache. */
    private final Map<ProposedVersion, Content> drafts = new HashMap<>();

    private long cachedBytes;
    private boolean sawCanary;

    StoredContents(KeyspaceView view, Secrets secrets) {
        this.reader = new ConfigKeyspaceReader(view);
        this.secrets = secrets;
    }

    long revision() {
        return reader.revision();
    }

    /** Returns null if there is no such version. Fails with {@code NOT_READY} if this member cannot decrypt it. */
    @Nullable
    Content newest(EntryName name) {
        return version(name, head(name).newest);
    }

    /** Like {@link #newest}, for the canary version. */
    @Nullable
    Content canary(EntryName name) {
        return version(name, head(name).canary);
    }

    /** Whether any entry that has been read has a canary release. */
    boolean sawCanary() {
        return sawCanary;
    }

    boolean hasCanary(EntryName name) {
        return head(name).canary != 0;
    }

    boolean isLive(EntryName name) {
        return head(name).revision != 0;
    }

    Content proposed(EntryName name, ConfigEntry entry) {
        ProposedVersion key = new ProposedVersion(name, entry);
        Content known = contents.get(key);
        return known != null ? known : cache(key, drafts.computeIfAbsent(key, _ -> new Content(name, entry)));
    }

    /** Whether a group has an entry with a newest version. */
    boolean hasEntries(EntryName group) {
        return firstEntry(group, name -> true).isPresent();
    }

    /** The first entry of a group that has a newest version and passes a test. */
    Optional<EntryName> firstEntry(EntryName group, Predicate<EntryName> test) {
        List<EntryName> found = new ArrayList<>();
        reader.entries(group.namespace(), group.group(), null, (name, head) -> {
            if (!head.getDeleted() && head.getNewestVersion() != 0 && test.test(name)) {
                found.add(name);
            }
            return found.isEmpty();
        });
        return found.stream().findFirst();
    }

    /** Whether a group has any entry, even a deleted one. */
    boolean isKnown(EntryName group) {
        return knownGroups.computeIfAbsent(group, _ -> {
            boolean[] found = {false};
            reader.entries(group.namespace(), group.group(), null, true, head -> {
                found[0] = true;
                return false;
            });
            return found[0];
        });
    }

    private Head head(EntryName name) {
        Head head = heads.computeIfAbsent(name, this::readHead);
        sawCanary |= head.canary != 0;
        return head;
    }

    private Head readHead(EntryName name) {
        return reader.row(name, name.key(RecordKind.CONFIG))
                .map(row -> StoredHead.of(name.namespace(), name.key(RecordKind.CONFIG), row))
                .filter(StoredHead::isLive)
                .map(head -> new Head(
                        head.record().getDeleted() ? 0 : head.record().getNewestVersion(),
                        head.record().getGrayVersion(),
                        head.revision()))
                .orElseGet(() -> new Head(0, 0, 0));
    }

    private @Nullable Content version(EntryName name, long number) {
        if (number == 0) {
            return null;
        }
        StoredVersion key = new StoredVersion(name, number);
        Content known = contents.get(key);
        return known != null
                ? known
                : cache(key, new Content(name, secrets.open(reader, name, reader.version(name, number))));
    }

    private Content cache(Record key, Content content) {
        long bytes = content.entry().getSerializedSize();
        cachedBytes += bytes;
        if (cachedBytes > MAX_CACHED_BYTES) {
            contents.values().forEach(Content::dropParsed);
            contents.clear();
            cachedBytes = bytes;
        }
        contents.put(key, content);
        return content;
    }

    /** Adds an entry, which may be missing, to those that {@link #guard} covers. */
    void dependOn(EntryName name) {
        dependencies.add(name);
    }

    /** Makes a command conditional on the dependencies being unchanged. */
    void guard(RecordCommand command) {
        Map<EntryName, List<EntryName>> groups =
                dependencies.stream().collect(Collectors.groupingBy(EntryName::wholeGroup));
        groups.forEach((group, names) -> {
            if (names.size() > CONDITIONS_PER_GROUP) {
                // The head record of a deleted entry moves to the archive.
                command.whenNonePutAfter(group.groupPrefix(RecordKind.CONFIG), revision())
                        .whenNonePutAfter(group.groupPrefix(RecordKind.CONFIG_DELETED), revision());
            } else {
                names.forEach(name -> guard(command, name));
            }
        });
    }

    private void guard(RecordCommand command, EntryName name) {
        if (isLive(name)) {
            command.whenModifiedAt(name.key(RecordKind.CONFIG), head(name).revision);
        } else {
            command.whenNotPutAfter(name.key(RecordKind.CONFIG), revision());
        }
    }
}
