package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the revision log. It holds only a part of a large revision in memory, because a revision may have
 * half a million changes, or several of a megabyte each.
 *
 * <p>The changes of a revision are returned in transaction order. If there are more than {@link #ORDERED_CHANGES}, they
 * are returned in key order, as stored, because resuming in the middle would otherwise require sorting them all again.
 * The order depends only on the revision, so a reader can resume on another member.
 *
 * <p>A scan of the log pays for the changes of other keys, and a {@link HistoryIndexScan} pays for the unchanged keys of the range.
 * Neither number is known in advance, so the reader runs both: for each log row that it skips, it reads one or a few index rows. Once
 * the index scan is complete, the reader seeks from change to change. A page thus costs a small multiple of the cheaper scan.
 */
public final class HistoryReader {
    /** The maximum number of changes that are sorted into transaction order. */
    public static final int ORDERED_CHANGES = 1_000;

    /** The maximum number of log rows for one page, so that a watch of very many quiet keys does not monopolize the thread. */
    private static final int MAX_ROWS = 100_000;

    /** A read of more revisions than this starts with as many index rows, which is all that a small range has. */
    private static final int INDEX_HEAD_START = 256;

    /**
     * The index rows for each skipped log row, while such a read has found no change. The range is then probably quiet, and an index
     * row costs half as much as a log row.
     */
    private static final int QUIET_PACE = 8;

    private final OrderedReader reader;
    private final HistoryQuery query;
    private final List<RevisionEvents> revisions = new ArrayList<>();
    private final List<KeyEvent> part = new ArrayList<>();
    private long pageBytes;
    private long partBytes;
    private int rowsScanned;
    private int rowsSkipped;
    /** Whether the cursor is positioned on a row. */
    private boolean valid;

    public HistoryReader(OrderedReader reader, HistoryQuery query) {
        this.reader = reader;
        this.query = query;
    }

    /** A matching change. If the changes together are too large to hold, the record is null and is read again later. */
    private record Match(
            int ordinal, ByteString key, @Nullable LoggedChange change) {}

    /**
     * Reads one page of the changes in a range of revisions.
     *
     * @param after the key in the first revision after which to resume; null for the whole revision
     */
    public History.HistoryPage read(long from, @Nullable ByteString after, long through) {
        try (HistoryIndexScan index = new HistoryIndexScan(reader, query.range(), from, through)) {
            int headStart = through - from > INDEX_HEAD_START ? INDEX_HEAD_START : 0;
            long first = index.advance(headStart) ? index.nextChange(from) : from;
            if (first > through) {
                return page(through, null, index);
            }
            try (RowCursor rows = reader.cursor(Rows.revisionStart(first), Rows.revisionStart(through + 1))) {
                return read(rows, index, after, through);
            }
        }
    }

    private History.HistoryPage read(RowCursor rows, HistoryIndexScan index, @Nullable ByteString after, long through) {
        int headStart = index.rowsRead();
        ByteString begun = after;
        valid = rows.first();
        while (valid) {
            long revision = Rows.revisionOf(rows.key());
            int pace = headStart > 0 && revisions.isEmpty() ? QUIET_PACE : 1;
            boolean indexed = index.advance(headStart + rowsSkipped * pace);
            if (pageBytes >= query.pageBytes() || rowsScanned >= MAX_ROWS || (indexed && revision > index.through())) {
                return page(revision - 1, null, index);
            }
            if (indexed && index.nextChange(revision) > revision) {
                valid = rows.seek(Rows.revisionStart(index.nextChange(revision)));
                continue;
            }
            List<Match> places = places(rows, revision);
            boolean whole = places == null ? addStored(rows, revision, begun) : addOrdered(revision, places, begun);
            ByteString last = whole ? null : part.get(part.size() - 1).scopedKey();
            endPart(revision);
            if (last != null) {
                return page(revision - 1, last, index);
            }
            begun = null;
        }
        return page(through, null, index);
    }

    private History.HistoryPage page(long through, @Nullable ByteString resumeAfter, HistoryIndexScan index) {
        return new History.HistoryPage(revisions, through, resumeAfter, rowsScanned + index.rowsRead());
    }

    /** The matching changes of the revision at the cursor, or null if it has too many changes to sort. */
    private @Nullable List<Match> places(RowCursor rows, long revision) {
        List<Match> places = new ArrayList<>(1);
        long held = 0;
        for (int i = 0; valid && Rows.revisionOf(rows.key()) == revision; i++) {
            if (i == ORDERED_CHANGES) {
                return null;
            }
            rowsScanned++;
            ByteString key = Rows.keyOfRevision(rows.key());
            if (!query.range().contains(key)) {
                rowsSkipped++;
            } else if (query.keys().test(key)) {
                byte[] row = rows.value();
                LoggedChange change = LoggedChange.decode(row);
                if (wants(change)) {
                    held += row.length;
                    places.add(new Match(change.ordinal(), key, held <= query.partBytes() ? change : null));
                }
            }
            valid = rows.next();
        }
        places.sort(Comparator.comparingInt(Match::ordinal));
        return places;
    }

    /** Adds the changes after a key in transaction order. Returns false if they do not all fit. */
    private boolean addOrdered(long revision, List<Match> places, @Nullable ByteString after) {
        boolean begun = after == null;
        for (Match place : places) {
            if (begun
                    && !add(revision, place.key(), place.change() == null ? stored(revision, place) : place.change())) {
                return false;
            }
            begun |= place.key().equals(after);
        }
        return true;
    }

    /**
     * Adds the changes after a key in key order, and moves to the next revision. Returns false if they do not all fit.
     */
    private boolean addStored(RowCursor rows, long revision, @Nullable ByteString after) {
        ByteString from =
                after == null ? query.range().start() : KeyRange.single(after).end();
        valid = rows.seek(Rows.revision(revision, from));
        while (valid && Rows.revisionOf(rows.key()) == revision) {
            ByteString key = Rows.keyOfRevision(rows.key());
            if (!query.range().contains(key)) {
                break;
            }
            if (query.keys().test(key)) {
                LoggedChange change = LoggedChange.decode(rows.value());
                if (wants(change) && !add(revision, key, change)) {
                    return false;
                }
            }
            valid = rows.next();
        }
        valid = rows.seek(Rows.revisionStart(revision + 1));
        return true;
    }

    private boolean wants(LoggedChange change) {
        return change.current() == null ? query.deletes() : query.puts();
    }

    private LoggedChange stored(long revision, Match place) {
        byte[] row = reader.get(Rows.revision(revision, place.key()));
        if (row == null) {
            throw new IllegalStateException(
                    "history: a change of revision " + revision + " is gone (expected: pinned)");
        }
        return LoggedChange.decode(row);
    }

    private boolean add(long revision, ByteString key, LoggedChange change) {
        KeyRecord previous =
                query.previous() && change.previousRevision() != 0 ? previous(key, change.previousRevision()) : null;
        KeyEvent event = new KeyEvent(key, revision, change.current(), previous, change.atMs(), change.by());
        int size = event.sizeBytes();
        if (!part.isEmpty() && partBytes + size > query.partBytes()) {
            return false;
        }
        part.add(event);
        partBytes += size;
        return true;
    }

    private @Nullable KeyRecord previous(ByteString key, long revision) {
        byte[] row = reader.get(Rows.revision(revision, key));
        return row == null ? null : LoggedChange.decode(row).current();
    }

    private void endPart(long revision) {
        if (!part.isEmpty()) {
            revisions.add(new RevisionEvents(revision, part));
            part.clear();
            pageBytes += partBytes;
            partBytes = 0;
        }
    }
}
