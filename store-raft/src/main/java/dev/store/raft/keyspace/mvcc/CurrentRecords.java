package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import org.jspecify.annotations.Nullable;

/** The latest version of each key, read from the table of current records, which has one row per key. */
public final class CurrentRecords implements RecordSource {
    /** The range of all scoped keys. They start with a namespace, whose first character is a letter or digit. */
    public static final KeyRange EVERYTHING =
            new KeyRange(ByteString.EMPTY, ByteString.copyFrom(new byte[] {(byte) 0xff}));

    private final OrderedReader reader;

    public CurrentRecords(OrderedReader reader) {
        this.reader = reader;
    }

    @Override
    public @Nullable KeyRecord get(ByteString scopedKey) {
        byte[] row = reader.get(Rows.current(scopedKey));
        return row == null ? null : LoggedChange.decodeRecord(row);
    }

    @Override
    public KeyspaceView.KeyCursor cursor(KeyRange range, boolean descending) {
        return new Cursor(reader.cursor(Rows.current(range.start()), Rows.current(range.end())), descending);
    }

    private static final class Cursor implements KeyspaceView.KeyCursor {
        private final RowCursor rows;
        private final boolean descending;
        private boolean started;

        Cursor(RowCursor rows, boolean descending) {
            this.rows = rows;
            this.descending = descending;
        }

        @Override
        public boolean next() {
            if (!started) {
                started = true;
                return descending ? rows.last() : rows.first();
            }
            return descending ? rows.previous() : rows.next();
        }

        @Override
        public ByteString scopedKey() {
            return Rows.keyOfCurrent(rows.key());
        }

        @Override
        public KeyRecord keyRecord() {
            return LoggedChange.decodeRecord(rows.value());
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
