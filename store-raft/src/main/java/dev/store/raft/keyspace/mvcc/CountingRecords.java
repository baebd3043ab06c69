package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import org.jspecify.annotations.Nullable;

/** The latest records of a view, with key counts from {@link KeyCountTracker} when they are available. */
public final class CountingRecords implements RecordSource {
    private final CurrentRecords records;
    private final KeyCountTracker countTracker;
    private final long index;

    /**
     * Wraps the records of a view.
     *
     * @param index the applied index of that view
     */
    public CountingRecords(CurrentRecords records, KeyCountTracker countTracker, long index) {
        this.records = records;
        this.countTracker = countTracker;
        this.index = index;
    }

    @Override
    public @Nullable KeyRecord get(ByteString scopedKey) {
        return records.get(scopedKey);
    }

    @Override
    public KeyspaceView.KeyCursor cursor(KeyRange range, boolean descending) {
        return records.cursor(range, descending);
    }

    @Override
    public long count(KeyRange range) {
        KeyCounts counts = countTracker.at(index);
        if (counts != null) {
            return counts.count(range, records::count);
        }
        long count = records.count(range);
        countTracker.counted(count);
        return count;
    }
}
