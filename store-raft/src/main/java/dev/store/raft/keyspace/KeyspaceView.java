package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A consistent, read-only snapshot of the keyspace, like a read transaction in etcd. Close it promptly, because a
 * long-lived view keeps old files on disk. Not thread-safe.
 *
 * <p>Requests must already be validated by {@code Requests}. All methods throw
 * {@link dev.store.api.error.StoreException} with {@code COMPACTED} or {@code FUTURE_REVISION} for a revision that
 * cannot be read.
 */
public interface KeyspaceView extends AutoCloseable {
    /** The revision of the view. */
    long revision();

    /** The compaction revision when the view was opened. */
    long compactRevision();

    /** Where imports have interrupted the history. */
    default ImportMarks importMarks() {
        return ImportMarks.NONE;
    }

    /** The record of a scoped key at a revision (0 for the view's own). */
    Optional<KeyRecord> get(ByteString scopedKey, long revision);

    /** Evaluates a range request, with pagination, filters and sorting. */
    RangeResult range(String namespace, Range range);

    /** Evaluates a transaction that has no put or delete. */
    TxnResult readOnlyTxn(String namespace, Txn txn);

    /** The namespaces that have a key or a record, in key order. */
    default List<String> namespaces() {
        List<String> namespaces = new ArrayList<>();
        ByteString start = ByteString.EMPTY;
        while (true) {
            try (KeyCursor cursor = scan(new KeyRange(start, ByteString.copyFrom(new byte[] {(byte) 0xff})), 0)) {
                if (!cursor.next()) {
                    return namespaces;
                }
                String namespace = ScopedKey.namespace(cursor.scopedKey());
                namespaces.add(namespace);
                start = KeyRange.successor(Scope.records(namespace).prefix());
            }
        }
    }

    /** Reads records of a range of scoped keys in ascending order at a revision (0 for the view's own). */
    KeyCursor scan(KeyRange range, long revision);

    /** The number of keys of a range of scoped keys at a revision (0 for the view's own). */
    default long count(KeyRange range, long revision) {
        long count = 0;
        try (KeyCursor cursor = scan(range, revision)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    /**
     * Visits the changes of a scoped key that are not compacted, newest first and without previous records.
     *
     * @param maxRevision the revision of the newest change to visit
     * @param visitor returns whether to continue
     */
    void changes(ByteString scopedKey, long maxRevision, Predicate<KeyEvent> visitor);

    /**
     * The hash and the number of all key-value pairs at a revision (0 for the view's own). Both are equal on all
     * members.
     */
    ContentHash hash(long revision);

    @Override
    void close();

    /** Iterates over records in ascending key order. It starts before the first record. */
    interface KeyCursor extends AutoCloseable {
        /** Moves to the next record; false if there is none. */
        boolean next();

        ByteString scopedKey();

        KeyRecord keyRecord();

        @Override
        void close();
    }

    /** A hash over key-value pairs, and their number. */
    record ContentHash(long hash, long entries) {}
}
