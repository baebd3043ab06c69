package dev.store.server.core.quota;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import org.jspecify.annotations.Nullable;

/**
 * An amount of stored data, excluding tombstones and history.
 *
 * @param keys the number of keys and records
 * @param bytes the size of keys and values
 */
record StorageUsage(long keys, long bytes) {
    static final StorageUsage NONE = new StorageUsage(0, 0);

    /** The usage of one key; zero if the key does not exist. */
    static StorageUsage of(ByteString scopedKey, @Nullable KeyRecord present) {
        return present == null
                ? NONE
                : new StorageUsage(
                        1,
                        ScopedKey.key(scopedKey).size() + (long) present.value().size());
    }

    /** The usage of a namespace, computed by a full scan. */
    static StorageUsage of(String namespace, KeyspaceView view) {
        long keys = 0;
        long bytes = 0;
        try (KeyspaceView.KeyCursor all = view.scan(Namespaces.range(namespace), 0)) {
            while (all.next()) {
                keys++;
                bytes += ScopedKey.key(all.scopedKey()).size()
                        + (long) all.keyRecord().value().size();
            }
        }
        return new StorageUsage(keys, bytes);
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
