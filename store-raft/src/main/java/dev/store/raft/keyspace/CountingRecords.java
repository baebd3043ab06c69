package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** The latest records of a view, with key counts from {@link CountedKeys} when they are available. */
final class CountingRecords implements RecordSource {
    private final CurrentRecords records;
    private final CountedKeys counted;
    private final long index;

    /**
     * Wraps the records of a view.
     *
     * @param index the applied index of that view
     */
    CountingRecords(CurrentRecords records, CountedKeys counted, long index) {
        this.records = records;
        this.counted = counted;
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
        KeyCounts counts = counted.at(index);
        if (counts != null) {
            return counts.count(range, records::count);
        }
        long count = records.count(range);
        counted.counted(count);
        return count;
    }
}
