package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An overlay of unwritten changes on top of other records. An empty change is a deletion. A range deletion is stored as
 * the range, however many keys it covers.
 */
public final class StagedRecords implements RecordSource {
    private final RecordSource base;
    /** The ranges deleted from the base. The staged changes take precedence over them. */
    private final DeletedRanges deleted = new DeletedRanges();

    private final Map<HashedKey, Optional<KeyRecord>> staged = new LinkedHashMap<>();
    /**
     * The staged changes in key order. It is built on the first range scan, because most operations are single-key puts
     * and gets.
     */
    private @Nullable TreeMap<ByteString, Optional<KeyRecord>> ordered;

    public StagedRecords(RecordSource base) {
        this.base = base;
    }

    public void stage(ByteString scopedKey, @Nullable KeyRecord keyRecord) {
        Optional<KeyRecord> change = Optional.ofNullable(keyRecord);
        staged.put(new HashedKey(scopedKey), change);
        if (ordered != null) {
            ordered.put(scopedKey, change);
        }
    }

    /** Deletes all records in a range, including staged ones. */
    public void stageDeletion(KeyRange range) {
        List<ByteString> gone = List.copyOf(changes(range).keySet());
        for (ByteString key : gone) {
            staged.remove(new HashedKey(key));
            java.util.Objects.requireNonNull(ordered).remove(key);
        }
        deleted.add(range);
    }

    /** Merges in the changes of a later overlay whose base is this one. */
    public void stageAll(StagedRecords later) {
        later.deleted.forEach(this::stageDeletion);
        later.staged.forEach((key, change) -> {
            staged.put(key, change);
            if (ordered != null) {
                ordered.put(key.bytes(), change);
            }
        });
    }

    boolean isStaged(ByteString scopedKey) {
        return staged.containsKey(new HashedKey(scopedKey));
    }

    private NavigableMap<ByteString, Optional<KeyRecord>> changes(KeyRange range) {
        if (staged.isEmpty()) {
            return Collections.emptyNavigableMap();
        }
        TreeMap<ByteString, Optional<KeyRecord>> changes = ordered;
        if (changes == null) {
            changes = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
            for (Map.Entry<HashedKey, Optional<KeyRecord>> change : staged.entrySet()) {
                changes.put(change.getKey().bytes(), change.getValue());
            }
            ordered = changes;
        }
        return changes.subMap(range.start(), true, range.end(), false);
    }

    @Override
    public @Nullable KeyRecord get(ByteString scopedKey) {
        Optional<KeyRecord> change = staged.isEmpty() ? null : staged.get(new HashedKey(scopedKey));
        return change == null ? unstaged(scopedKey) : change.orElse(null);
    }

    private @Nullable KeyRecord unstaged(ByteString scopedKey) {
        return deleted.contains(scopedKey) ? null : base.get(scopedKey);
    }

    @Override
    public KeyspaceView.KeyCursor cursor(KeyRange range, boolean descending) {
        NavigableMap<ByteString, Optional<KeyRecord>> changes = changes(range);
        if (changes.isEmpty()) {
            return deleted.cursorOfRest(base, range, descending);
        }
        return new Cursor(
                deleted.cursorOfRest(base, range, descending),
                (descending ? changes.descendingMap() : changes).entrySet().iterator(),
                descending);
    }

    @Override
    public long count(KeyRange range) {
        long count = 0;
        for (KeyRange rest : deleted.rest(range)) {
            count += base.count(rest);
        }
        for (Map.Entry<ByteString, Optional<KeyRecord>> change : changes(range).entrySet()) {
            boolean before = unstaged(change.getKey()) != null;
            count += (change.getValue().isPresent() ? 1 : 0) - (before ? 1 : 0);
        }
        return count;
    }

    /** Merges the base records and the changes in key order. If both have a key, the change wins. */
    private static final class Cursor implements KeyspaceView.KeyCursor {
        private final KeyspaceView.KeyCursor rows;
        private final Iterator<Map.Entry<ByteString, Optional<KeyRecord>>> changes;
        private final int direction;
        private boolean started;
        private boolean rowsValid;
        private Map.@Nullable Entry<ByteString, Optional<KeyRecord>> change;
        private boolean onChange;

        Cursor(
                KeyspaceView.KeyCursor rows,
                Iterator<Map.Entry<ByteString, Optional<KeyRecord>>> changes,
                boolean descending) {
            this.rows = rows;
            this.changes = changes;
            this.direction = descending ? -1 : 1;
        }

        @Override
        public boolean next() {
            if (!started) {
                started = true;
                rowsValid = rows.next();
                nextChange();
            } else if (onChange) {
                nextChange();
            } else {
                rowsValid = rows.next();
            }
            while (rowsValid || change != null) {
                int order = order();
                onChange = order >= 0;
                if (order < 0) {
                    return true;
                }
                if (order == 0) {
                    rowsValid = rows.next();
                }
                if (current().getValue().isPresent()) {
                    return true;
                }
                nextChange();
            }
            return false;
        }

        /** Negative: the row comes first; zero: same key; positive: the change comes first. */
        private int order() {
            if (change == null) {
                return -1;
            }
            if (!rowsValid) {
                return 1;
            }
            return direction
                    * Integer.signum(
                            ByteString.unsignedLexicographicalComparator().compare(rows.scopedKey(), change.getKey()));
        }

        private void nextChange() {
            change = changes.hasNext() ? changes.next() : null;
        }

        private Map.Entry<ByteString, Optional<KeyRecord>> current() {
            return java.util.Objects.requireNonNull(change, "next() was not called");
        }

        @Override
        public ByteString scopedKey() {
            return onChange ? current().getKey() : rows.scopedKey();
        }

        @Override
        public KeyRecord keyRecord() {
            return onChange ? current().getValue().orElseThrow() : rows.keyRecord();
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
