package dev.store.raft.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.RevisionEvents;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * An LRU cache of the revisions in which a large range of keys did not change. Proving that takes a scan of the range, and all
 * clients that poll the range or reconnect to it need the same proof. The history never changes, so an entry stays true.
 */
final class QuietIntervals {
    private static final int MAX_ENTRIES = 1_000;
    private static final int MAX_RANGE_BYTES = 1_024;

    /** A cheaper read, or a shorter interval, is not worth an entry. */
    private static final int MIN_ROWS = 64;

    private record Selection(KeyRange range, boolean puts, boolean deletes) {
        static Selection of(HistoryQuery query) {
            return new Selection(query.range(), query.puts(), query.deletes());
        }
    }

    /** The revisions {@code from <= revision < to}. */
    private record Interval(long from, long to) {
        /** The union, or the later interval if there is a gap between the two. */
        Interval merge(Interval other) {
            if (other.from > to || from > other.to) {
                return other.to > to ? other : this;
            }
            return new Interval(Math.min(from, other.from), Math.max(to, other.to));
        }
    }

    @GuardedBy("this")
    private final SequencedMap<Selection, Interval> intervals = new LinkedHashMap<>(16, 0.75f, true);

    /** The first revision from this one on that may match the query. */
    synchronized long skip(HistoryQuery query, long revision) {
        Interval quiet = intervals.get(Selection.of(query));
        return quiet != null && quiet.from <= revision ? Math.max(revision, quiet.to) : revision;
    }

    /** Records the revisions before the first change of a page, which was read from the start of revision {@code from}. */
    synchronized void add(HistoryQuery query, long from, History.HistoryPage page) {
        List<RevisionEvents> changes = page.revisions();
        long end =
                changes.isEmpty() ? page.throughRevision() + 1 : changes.get(0).revision();
        if (end - from < MIN_ROWS
                || page.rowsRead() < MIN_ROWS
                || query.range().start().size() + query.range().end().size() > MAX_RANGE_BYTES) {
            return;
        }
        intervals.merge(Selection.of(query), new Interval(from, end), Interval::merge);
        if (intervals.size() > MAX_ENTRIES) {
            intervals.pollFirstEntry();
        }
    }
}
