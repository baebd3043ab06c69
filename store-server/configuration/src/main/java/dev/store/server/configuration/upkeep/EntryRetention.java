package dev.store.server.configuration.upkeep;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.DeletedConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.DeletedEntries;
import dev.store.server.configuration.model.StaleRequests;
import dev.store.server.configuration.model.StoredHead;
import dev.store.server.configuration.model.VersionNumbers;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.configuration.release.VersionExpiry;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordAge;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the retention policies to a batch of entries of one namespace, and collects the writes in one transaction. */
final class EntryRetention {
    /** How long a deleted entry is kept if no policy covers it. */
    private static final Duration DELETED_DEFAULT = Duration.ofDays(Limits.CONFIG_DELETED_DAYS);

    /** A batch ends when it has about this many records to read or delete. */
    private static final int MAX_RECORDS = 1_000;

    private final KeyspaceView view;
    private final ConfigKeyspaceReader stored;
    private final StoredRules rules;
    private final VersionFloors floors;
    private final RecordCommand command;
    private final DeletedBudget budget;
    private final Set<EntryName> purged = new HashSet<>();
    private final List<EntryName> evicted = new ArrayList<>();
    private final RecordAge ages;
    private long records;

    EntryRetention(KeyspaceView view, String namespace, DeletedBudget budget, RecordAge ages) {
        this.view = view;
        this.stored = new ConfigKeyspaceReader(view);
        this.rules = new StoredRules(view, namespace);
        this.floors = VersionFloors.of(view, namespace);
        this.command = RecordCommand.by(DeletedEntries.JOB.in(namespace));
        this.budget = budget;
        this.ages = ages;
    }

    boolean isFull() {
        return records >= MAX_RECORDS;
    }

    Command build() {
        StaleRequests.keepStale(command, view, purged);
        return floors.writeTo(command).build();
    }

    /** The entries that the command purges before their time. */
    List<EntryName> evicted() {
        return evicted;
    }

    void add(StoredHead head) {
        records++;
        EntryName name = head.name();
        ConfigPolicyRecord policy = policyRow(name)
                .or(() -> policyRow(name.wholeGroup()))
                .map(row -> ConfigHeads.parse(ConfigPolicyRecord.parser(), row.value()))
                .orElse(null);
        DeletedConfigRecord archived = head.archived();
        if (archived != null && isExpired(head, archived, policy)) {
            records += archived.getVersions();
            purge(head);
            return;
        }
        long firstKept = firstKept(head, policy == null ? ConfigPolicyRecord.getDefaultInstance() : policy);
        long surplus =
                firstKept > head.record().getFirstKept() ? firstKept - stored.oldestVersion(name, head.record()) : 0;
        if (surplus > 0) {
            records += surplus;
            requireSamePolicy(name);
            // Rewriting a live head record would make the entry's change requests stale.
            head.requireUnchanged(command).deleteBetween(name.versionKey(0), name.versionKey(firstKept));
        }
        if (DeletedEntries.needsArchiving(stored, head) || (archived != null && surplus > 0)) {
            DeletedEntries.archive(command, stored, head, firstKept);
        }
    }

    private boolean isExpired(StoredHead head, DeletedConfigRecord archived, @Nullable ConfigPolicyRecord policy) {
        long ageMs = ages.ageMs(head.row().createdAtMs(), head.row().createRevision());
        if (policy != null && policy.getMaxAgeMs() > 0) {
            return ageMs > policy.getMaxAgeMs();
        }
        boolean old = ageMs > DELETED_DEFAULT.toMillis();
        if (policy != null || !head.record().getExpires()) {
            // The versions were promised without an age limit. The entry can go if only its deletion is left.
            return old && archived.getVersions() == 1 && head.record().getDeleted();
        }
        return old || evict(head, archived);
    }

    private boolean evict(StoredHead head, DeletedConfigRecord archived) {
        String group = head.name().group();
        // A writer must not be able to push out history that an approval rule protects.
        if (!budget.isLimited()
                || rules.includes(group)
                || budget.keeps(group, head.revision(), archived.getBytes() + archived.getAttachmentBytes())) {
            return false;
        }
        evicted.add(head.name());
        return true;
    }

    private long firstKept(StoredHead head, ConfigPolicyRecord policy) {
        ConfigRecord record = head.record();
        long inUse = record.getNewestVersion() == 0 ? record.getLastVersion() : record.getNewestVersion();
        int versions = policy.getMaxVersions() == 0 ? Limits.CONFIG_VERSIONS_DEFAULT : policy.getMaxVersions();
        long first = VersionNumbers.of(record).before(record.getLastVersion(), versions - 1);
        if (policy.getMaxAgeMs() > 0 && record.getFirstKept() < inUse) {
            first = Math.max(first, VersionExpiry.firstYoung(stored, head.name(), record, ages, policy.getMaxAgeMs()));
        }
        return Math.min(first, inUse);
    }

    private void purge(StoredHead head) {
        requireSamePolicy(head.name());
        DeletedEntries.purge(command, head, floors);
        purged.add(head.name());
        // A schema that was attached after the deletion is meant for the next entry with this name.
        // That of a copy is removed by its home.
        ByteString schema = head.name().key(RecordKind.CONFIG_SCHEMA);
        stored.row(head.name(), schema)
                .filter(row -> row.modRevision() < head.revision()
                        && !RegionView.isImported(
                                view, head.name().namespace(), head.name().group()))
                .ifPresent(
                        row -> command.whenModifiedAt(schema, row.modRevision()).delete(schema));
    }

    private void requireSamePolicy(EntryName name) {
        for (EntryName target : List.of(name, name.wholeGroup())) {
            command.whenModifiedAt(
                    target.key(RecordKind.CONFIG_POLICY),
                    policyRow(target).map(KeyRecord::modRevision).orElse(0L));
        }
    }

    private Optional<KeyRecord> policyRow(EntryName target) {
        return stored.row(target, target.key(RecordKind.CONFIG_POLICY));
    }
}
