package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.ImportMarks;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.mvcc.HistoryReader;
import dev.store.raft.keyspace.rows.ImportMarksRow;
import dev.store.raft.keyspace.rows.MetaState;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.OrderedStore;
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

    private static MetaState meta(OrderedReader reader) {
        byte[] row = reader.get(Rows.META_STATE);
        return row == null ? MetaState.EMPTY : MetaState.decode(row);
    }
}
