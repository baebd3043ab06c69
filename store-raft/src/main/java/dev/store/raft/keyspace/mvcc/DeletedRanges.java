package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A set of key ranges whose deletion is staged but not yet written. Overlapping and adjacent ranges are merged. */
final class DeletedRanges {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** Maps the start of each range to its end. */
    private final TreeMap<ByteString, ByteString> ranges = new TreeMap<>(ORDER);

    void add(KeyRange range) {
        ByteString start = range.start();
        ByteString end = range.end();
        Map.Entry<ByteString, ByteString> touched = ranges.floorEntry(end);
        while (touched != null && ORDER.compare(touched.getValue(), start) >= 0) {
            start = min(start, touched.getKey());
            end = max(end, touched.getValue());
            ranges.remove(touched.getKey());
            touched = ranges.floorEntry(end);
        }
        ranges.put(start, end);
    }

    boolean contains(ByteString key) {
        Map.Entry<ByteString, ByteString> before = ranges.isEmpty() ? null : ranges.floorEntry(key);
        return before != null && ORDER.compare(key, before.getValue()) < 0;
    }

    void forEach(Consumer<KeyRange> action) {
        ranges.forEach((start, end) -> action.accept(new KeyRange(start, end)));
    }

    /** The parts of a range that are not deleted, in order. */
    List<KeyRange> rest(KeyRange range) {
        if (ranges.isEmpty()) {
            return List.of(range);
        }
        List<KeyRange> rest = new ArrayList<>();
        ByteString from = range.start();
        Map.Entry<ByteString, ByteString> before = ranges.floorEntry(from);
        if (before != null) {
            from = max(from, before.getValue());
        }
        for (Map.Entry<ByteString, ByteString> next = ranges.higherEntry(range.start());
                next != null && ORDER.compare(next.getKey(), range.end()) < 0;
                next = ranges.higherEntry(next.getKey())) {
            rest.add(new KeyRange(from, next.getKey()));
            from = next.getValue();
        }
        if (ORDER.compare(from, range.end()) < 0) {
            rest.add(new KeyRange(from, range.end()));
        }
        return Collections.unmodifiableList(rest);
    }

    /** Iterates over the records of a range that are not deleted. */
    KeyspaceView.KeyCursor cursorOfRest(RecordSource records, KeyRange range, boolean descending) {
        if (ranges.isEmpty()) {
            return records.cursor(range, descending);
        }
        List<KeyRange> rest = rest(range);
        if (descending) {
            java.util.Collections.reverse(rest);
        }
        return new Cursor(records, rest.iterator(), descending);
    }

    private static ByteString min(ByteString a, ByteString b) {
        return ORDER.compare(a, b) <= 0 ? a : b;
    }

    private static ByteString max(ByteString a, ByteString b) {
        return ORDER.compare(a, b) >= 0 ? a : b;
    }

    /** Iterates over several ranges in sequence. */
    private static final class Cursor implements KeyspaceView.KeyCursor {
        private final RecordSource records;
        private final Iterator<KeyRange> ranges;
        private final boolean descending;
        private KeyspaceView.@Nullable KeyCursor present;

        Cursor(RecordSource records, Iterator<KeyRange> ranges, boolean descending) {
            this.records = records;
            this.ranges = ranges;
            this.descending = descending;
        }

        @Override
        public boolean next() {
            while (present == null || !present.next()) {
                close();
                if (!ranges.hasNext()) {
                    return false;
                }
                present = records.cursor(ranges.next(), descending);
            }
            return true;
        }

        @Override
        public ByteString scopedKey() {
            return present().scopedKey();
        }

        @Override
        public KeyRecord keyRecord() {
            return present().keyRecord();
        }

        private KeyspaceView.KeyCursor present() {
            return java.util.Objects.requireNonNull(present, "next() was not called");
        }

        @Override
        public void close() {
            if (present != null) {
                present.close();
                present = null;
            }
        }
    }
}
