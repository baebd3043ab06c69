package dev.store.server.configuration.model;

import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.DeletedConfigRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.util.List;

/**
 * Plans the steps that follow the deletion of an entry.
 *
 * <ol>
 *   <li><b>Archiving</b> moves the head record to a kind of its own, which lists, searches and a start do not read. It also takes
 *       its records out of the namespace's usage. It is a separate transaction, so that it works alike for a deletion, an aborted
 *       first canary release, and entries that an older version of Store has deleted.
 *   <li><b>Purging</b> removes the head record, the versions and the entry's own retention policy.
 * </ol>
 */
public final class DeletedEntries {
    /** The caller that archives entries and applies the retention. */
    public static final Caller JOB = Caller.job("retention");

    /** The records that can belong to an entry besides its versions. */
    public static final List<RecordKind> ATTACHMENTS = List.of(RecordKind.CONFIG_SCHEMA, RecordKind.CONFIG_POLICY);

    private DeletedEntries() {}

    /** Archives an entry, or updates its archived record after the command has deleted the versions before {@code firstKept}. */
    public static void archive(RecordCommand command, ConfigKeyspaceReader stored, StoredHead head, long firstKept) {
        EntryName name = head.name();
        long oldest = stored.oldestVersion(name, head.record());
        // Retention deletes the oldest version first, so the totals are right as long as that one exists.
        head.requireUnchanged(command)
                .whenPresent(name.versionKey(oldest))
                .delete(name.key(RecordKind.CONFIG))
                .put(name.key(RecordKind.CONFIG_DELETED), summarize(stored, head, Math.max(oldest, firstKept)));
        if (stored.row(name, name.key(RecordKind.CONFIG_USE)).isPresent()) {
            command.delete(name.key(RecordKind.CONFIG_USE));
        }
    }

    /** The archived record of an entry, with the totals of its versions from {@code firstKept} on. */
    public static DeletedConfigRecord summarize(ConfigKeyspaceReader stored, StoredHead head, long firstKept) {
        DeletedConfigRecord.Builder totals = attachments(stored, head.name())
                .setHead(head.record().toBuilder().setFirstKept(firstKept))
                .setHeadRevision(head.revision());
        int keyBytes = head.name().versionKey(0).size();
        stored.versions(head.name(), firstKept, head.record().getLastVersion(), (number, row) -> {
            totals.setVersions(totals.getVersions() + 1)
                    .setBytes(totals.getBytes() + keyBytes + row.value().size());
            return true;
        });
        return totals.build();
    }

    /** Whether a deleted entry is not archived yet, or its own schema or retention policy has changed since. */
    public static boolean needsArchiving(ConfigKeyspaceReader stored, StoredHead head) {
        DeletedConfigRecord archived = head.archived();
        if (archived == null) {
            return !head.isLive();
        }
        DeletedConfigRecord.Builder now = attachments(stored, head.name());
        return now.getAttachments() != archived.getAttachments()
                || now.getAttachmentBytes() != archived.getAttachmentBytes();
    }

    private static DeletedConfigRecord.Builder attachments(ConfigKeyspaceReader stored, EntryName name) {
        DeletedConfigRecord.Builder totals = DeletedConfigRecord.newBuilder();
        for (RecordKind kind : ATTACHMENTS) {
            stored.row(name, name.key(kind))
                    .ifPresent(row -> totals.setAttachments(totals.getAttachments() + 1)
                            .setAttachmentBytes(totals.getAttachmentBytes()
                                    + name.key(kind).size()
                                    + row.value().size()));
        }
        return totals;
    }

    /**
     * Deletes an entry's versions, retention policy and head record, in this order. The caller must write the floors and the
     * {@link StaleRequests}.
     */
    public static void purge(RecordCommand command, StoredHead head, VersionFloors floors) {
        floors.raise(head.name().toString(), head.record().getLastVersion());
        head.requireUnchanged(command)
                .deleteAll(head.name().key(RecordKind.CONFIG_VERSION))
                .delete(head.name().key(RecordKind.CONFIG_POLICY))
                .delete(head.key());
    }
}
