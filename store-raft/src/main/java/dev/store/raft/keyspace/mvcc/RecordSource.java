package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import org.jspecify.annotations.Nullable;

/** Read access to the records at one revision, or within a running transaction. */
public interface RecordSource {
    /** The record of a key, or null. */
    @Nullable
    KeyRecord get(ByteString scopedKey);

    /** Iterates over the records of a range. The caller must close the cursor. */
    KeyspaceView.KeyCursor cursor(KeyRange range, boolean descending);

    /** The number of keys in a range. */
    default long count(KeyRange range) {
        long count = 0;
        try (KeyspaceView.KeyCursor cursor = cursor(range, false)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }
}
