package dev.store.server.core.quota;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import org.jspecify.annotations.Nullable;

/**
 * How much is stored, deletions and history aside.
 *
 * @param keys keys and records
 * @param bytes of keys and values
 */
record Size(long keys, long bytes) {
    static final Size NONE = new Size(0, 0);

    /** What one key has; nothing if there is none. */
    static Size of(ByteString scopedKey, @Nullable KeyRecord present) {
        return present == null
                ? NONE
                : new Size(
                        1,
                        ScopedKey.key(scopedKey).size() + (long) present.value().size());
    }

    /** What a namespace has. */
    static Size of(String namespace, KeyspaceView view) {
        long keys = 0;
        long bytes = 0;
        try (KeyspaceView.KeyCursor all = view.scan(Namespaces.range(namespace), 0)) {
            while (all.next()) {
                keys++;
                bytes += ScopedKey.key(all.scopedKey()).size()
                        + (long) all.keyRecord().value().size();
            }
        }
        return new Size(keys, bytes);
    }

    Size plus(Size other) {
        return new Size(keys + other.keys, bytes + other.bytes);
    }

    /** The larger number of keys and the larger number of bytes. */
    Size max(Size other) {
        return new Size(Math.max(keys, other.keys), Math.max(bytes, other.bytes));
    }

    Size minus(Size other) {
        return new Size(keys - other.keys, bytes - other.bytes);
    }
}
