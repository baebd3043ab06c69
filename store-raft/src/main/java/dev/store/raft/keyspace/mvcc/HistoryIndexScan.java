package dev.store.raft.keyspace.mvcc;

import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An incremental scan of the history index, which finds the revisions that changed a range of keys. It reads one row for each
 * such change and at most three more for each key of the range, however many other keys have changed.
 */
final class HistoryIndexScan implements AutoCloseable {
    /** Only the earliest revisions are collected. They fill at least one page of a watch. */
    private static final int MAX_REVISIONS = 4_096;

    private final OrderedReader reader;
    private final KeyRange range;
    private final long from;
    private final TreeSet<Long> revisions = new TreeSet<>();
    private long through;
    private @Nullable RowCursor rows;
    private boolean valid = true;
    private int rowsRead;

    /** The last row that was older than {@link #from}, as the remaining rows of its key are. */
    private byte @Nullable [] oldRow;

    HistoryIndexScan(OrderedReader reader, KeyRange range, long from, long through) {
        this.reader = reader;
        this.range = range;
        this.from = from;
        this.through = through;
    }

    /** Continues until this many rows have been read in total. Returns true if the scan is complete. */
    boolean advance(int totalRows) {
        while (valid && rowsRead < totalRows) {
            rowsRead++;
            if (rows == null) {
                rows = reader.cursor(Rows.historyStart(range.start()), Rows.historyStart(range.end()));
                valid = rows.first();
            } else {
                valid = visit(rows);
            }
        }
        return !valid;
    }

    private boolean visit(RowCursor cursor) {
        byte[] row = cursor.key();
        long revision = Rows.revisionOfHistory(row);
        if (revision > through) {
            return cursor.seek(Rows.history(Rows.keyOfHistory(row), through));
        }
        if (revision >= from) {
            if (revisions.add(revision) && revisions.size() > MAX_REVISIONS) {
                through = revisions.last() - 1;
                revisions.pollLast();
            }
            return cursor.next();
        }
        // Most keys have one old row, and a step is much cheaper than a seek.
        boolean repeated = oldRow != null && Rows.sameKeyOfHistory(row, oldRow);
        oldRow = row;
        return repeated ? cursor.seek(Rows.historyEnd(Rows.keyOfHistory(row))) : cursor.next();
    }

    /** The first revision from this one on that may have changed the range. The scan must be complete. */
    long nextChange(long revision) {
        Long next = revisions.ceiling(revision);
        return next != null ? next : Math.max(revision, through + 1);
    }

    /** The last revision that the result covers. */
    long through() {
        return through;
    }

    int rowsRead() {
        return rowsRead;
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
