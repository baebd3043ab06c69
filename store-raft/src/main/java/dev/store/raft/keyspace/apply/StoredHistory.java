package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.ImportMarks;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.mvcc.HistoryReader;
import dev.store.raft.keyspace.rows.ImportMarksRow;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.MetaState;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.OrderedStore;
import dev.store.raft.storage.RowCursor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link History} implementation, which reads the revision log in the storage. */
final class StoredHistory implements History {
    private final OrderedStore store;
    private final Supplier<MetaState> published;

    StoredHistory(OrderedStore store, Supplier<MetaState> published) {
        this.store = store;
        this.published = published;
    }

    @Override
    public long currentRevision() {
        return published.get().revision();
    }

    @Override
    public long compactRevision() {
        return published.get().compactRevision();
    }

    @Override
    public ImportMarks importMarks() {
        try (OrderedReader reader = store.snapshot()) {
            return ImportMarksRow.read(reader);
        }
    }

    @Override
    public HistoryPage read(
            long fromRevision, long throughRevision, KeyRange range, int maxBytes, boolean withPrevious) {
        return read(
                new HistoryQuery(range, true, true, withPrevious, maxBytes, Integer.MAX_VALUE),
                fromRevision,
                null,
                throughRevision);
    }

    @Override
    public HistoryPage read(HistoryQuery query, long fromRevision, @Nullable ByteString after, long throughRevision) {
        try (OrderedReader reader = store.snapshot()) {
            MetaState meta = meta(reader);
            if (fromRevision < meta.compactRevision()) {
                throw StoredView.compacted(fromRevision, meta.compactRevision());
            }
            long through = Math.min(throughRevision, meta.revision());
            if (fromRevision > through) {
                return HistoryPage.empty(through);
            }
            return new HistoryReader(reader, query).read(fromRevision, after, through);
        }
    }

    @Override
    public long revisionAt(long wallTimeMs) {
        try (OrderedReader reader = store.snapshot()) {
            MetaState meta = meta(reader);
            long low = meta.compactRevision();
            long high = meta.revision();
            // Invariant: revision `low` is at or before the time (or the compaction revision), `high + 1` is after it.
            while (low < high) {
                long middle = low + (high - low + 1) / 2;
                if (timeOf(reader, middle) <= wallTimeMs) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }
    }

    /** A revision that an import has skipped has the time of the next change. */
    private static long timeOf(OrderedReader reader, long revision) {
        try (RowCursor rows = reader.cursor(Rows.revisionStart(revision), Rows.revisionStart(Long.MAX_VALUE))) {
            return rows.first() ? LoggedChange.decode(rows.value()).atMs() : Long.MAX_VALUE;
        }
    }

    private static MetaState meta(OrderedReader reader) {
        byte[] row = reader.get(Rows.META_STATE);
        return row == null ? MetaState.EMPTY : MetaState.decode(row);
    }
}
