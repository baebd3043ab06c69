package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.DeletedConfigRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import org.jspecify.annotations.Nullable;

/**
 * The head record of an entry in the keyspace, which is {@linkplain DeletedEntries archived} if the entry is deleted.
 *
 * @param revision the revision of the entry's last change; archiving and retention do not count
 * @param row the row that holds the record
 * @param archived the value of that row if the record is archived; otherwise null
 */
public record StoredHead(
        EntryName name,
        ConfigRecord record,
        long revision,
        KeyRecord row,
        @Nullable DeletedConfigRecord archived) {

    /** Parses a row of the kind {@code CONFIG} or {@code CONFIG_DELETED}. */
    public static StoredHead of(String namespace, ByteString key, KeyRecord row) {
        EntryName name = EntryName.of(namespace, key);
        if (key.byteAt(0) == RecordKind.CONFIG.letter()) {
            return new StoredHead(name, ConfigKeyspaceReader.parse(name, row), row.modRevision(), row, null);
        }
        DeletedConfigRecord archived = ConfigHeads.parseArchived(row.value());
        return new StoredHead(name, archived.getHead(), archived.getHeadRevision(), row, archived);
    }

    public ByteString key() {
        return name.key(archived == null ? RecordKind.CONFIG : RecordKind.CONFIG_DELETED);
    }

    public boolean isLive() {
        return ConfigHeads.isLive(record);
    }

    public RecordCommand requireUnchanged(RecordCommand command) {
        return command.whenModifiedAt(key(), row.modRevision());
    }

    /** Makes a command conditional on an entry having no head record. */
    public static void requireMissing(RecordCommand command, EntryName name) {
        command.whenMissing(name.key(RecordKind.CONFIG)).whenMissing(name.key(RecordKind.CONFIG_DELETED));
    }
}
