package dev.store.server.kernel.quota;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.DeletedConfigRecord;
import dev.store.server.kernel.records.ConfigHeads;
import org.jspecify.annotations.Nullable;

/**
 * An amount of stored data, excluding tombstones, the revision history and deleted configuration entries.
 *
 * @param keys the number of keys and records
 * @param bytes the size of keys and values
 */
record StorageUsage(long keys, long bytes) {
    static final StorageUsage NONE = new StorageUsage(0, 0);

    /** The usage of one key; zero if it does not exist. That of a deleted entry is negative, and cancels that of its records. */
    static StorageUsage of(ByteString scopedKey, @Nullable KeyRecord present) {
        ByteString key = ScopedKey.key(scopedKey);
        byte kind = ScopedKey.area(scopedKey) == ScopedKey.RECORD_AREA ? key.byteAt(0) : 0;
        if (present == null
                || kind == RecordKind.VERSION_FLOORS.letter()
                || kind == RecordKind.CONFIG_USE.letter()
                || kind == RecordKind.EVENT.letter()
                || outlivesInstances(kind, present)) {
            return NONE;
        }
        if (kind == RecordKind.CONFIG_DELETED.letter()) {
            DeletedConfigRecord deleted = ConfigHeads.parseArchived(present.value());
            return new StorageUsage(
                    -deleted.getVersions() - deleted.getAttachments(),
                    -deleted.getBytes() - deleted.getAttachmentBytes());
        }
        return new StorageUsage(1, key.size() + (long) present.value().size());
    }

    /** The name of a service and an operator's settings stay for a while without an instance, and must not keep new ones out. */
    private static boolean outlivesInstances(byte kind, KeyRecord record) {
        return kind == RecordKind.OVERRIDE.letter()
                || (kind == RecordKind.SERVICE.letter() && record.value().isEmpty());
    }

    /** The usage of a namespace, computed by a full scan. */
    static StorageUsage of(String namespace, KeyspaceView view) {
        StorageUsage sum = NONE;
        try (KeyspaceView.KeyCursor all = view.scan(Namespaces.range(namespace), 0)) {
            while (all.next()) {
                sum = sum.plus(of(all.scopedKey(), all.keyRecord()));
            }
        }
        return sum;
    }

    StorageUsage plus(StorageUsage other) {
        return new StorageUsage(keys + other.keys, bytes + other.bytes);
    }

    /** The larger number of keys and the larger number of bytes. */
    StorageUsage max(StorageUsage other) {
        return new StorageUsage(Math.max(keys, other.keys), Math.max(bytes, other.bytes));
    }

    StorageUsage minus(StorageUsage other) {
        return new StorageUsage(keys - other.keys, bytes - other.bytes);
    }
}
