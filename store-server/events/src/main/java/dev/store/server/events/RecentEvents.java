package dev.store.server.events;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventFilter;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.server.kernel.quota.Namespaces;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One search for the most recent events. The history can only be read forwards, so the search steps backwards through
 * windows of revisions, and reads each window forwards. It stops when the page is full or its budget is used up.
 *
 * <p>Windows grow while they have few changes in the selected range, because the history skips other changes at little cost.
 */
final class RecentEvents {
    private static final int MAX_ROWS = 40_000;
    private static final long MAX_READ_BYTES = 16 << 20;

    private static final int READ_BYTES = 256 << 10;
    private static final int FIRST_WINDOW = 16;
    private static final HistoryQuery ANY_CHANGE = new HistoryQuery(Namespaces.EVERYTHING, true, true, false, 1, 1);

    /** A larger window is given up if it has more than one page of changes, because only its last changes may be needed. */
    private static final int MAX_DENSE_WINDOW = 512;

    private final History history;
    private final EventPage page;
    private long readBytes;
    private long readRows;

    RecentEvents(History history, EventPage page) {
        this.history = history;
        this.page = page;
    }

    /** Fills the page with the events up to and including its next revision, and after the compaction revision. */
    void search() {
        try {
            EventFilter filter = page.selection().filter();
            if (filter.getUntilMs() != 0) {
                page.searchedDownTo(firstRevisionAt(filter.getUntilMs()));
            }
            long oldest = history.compactRevision() + 1;
            long last = filter.getSinceMs() == 0 ? oldest : firstRevisionAt(filter.getSinceMs());
            searchBackTo(last);
            if (page.next() < last) {
                long compactedMs = compactedUntilMs();
                if (last > oldest || compactedMs < filter.getSinceMs()) {
                    page.searchedDownTo(1);
                } else {
                    page.passCompaction(compactedMs);
                }
            }
        } catch (StoreException e) {
            // A compaction during the search ends it early. The next page starts within the remaining history.
            if (e.code() != ErrorCode.COMPACTED) {
                throw e;
            }
        }
    }

    /** The time of the compaction revision, or of the next one that exists; 0 if the history is complete. */
    private long compactedUntilMs() {
        long compacted = history.compactRevision();
        return compacted == 0
                ? 0
                : history.read(ANY_CHANGE, compacted, null, history.currentRevision()).revisions().stream()
                        .mapToLong(revision -> revision.events().getFirst().atMs())
                        .findFirst()
                        .orElseGet(System::currentTimeMillis);
    }

    /** The first revision of the remaining history at or after a time, by bisection. Timestamps never fall. */
    private long firstRevisionAt(long timeMs) {

        long low = history.compactRevision() + 1;
        long high = page.next() + 1;
        while (low < high) {
            long middle = low + (high - low) / 2;
            // An import can leave revisions out.
            List<RevisionEvents> found =
                    history.read(ANY_CHANGE, middle, null, high - 1).revisions();
            if (!found.isEmpty() && found.getFirst().events().getFirst().atMs() < timeMs) {
                low = found.getFirst().revision() + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void searchBackTo(long last) {
        // The first window is one revision, so that each page makes progress however large the revisions are.
        long window = 1;
        while (page.next() >= last && !page.isFull() && readBytes < MAX_READ_BYTES && readRows < MAX_ROWS) {
            long from = Math.max(last, page.next() - window + 1);
            long readBefore = readBytes;
            NavigableMap<Long, List<ChangeEvent>> found = new TreeMap<>();
            boolean complete = read(from, page.next(), found);
            if (!complete && window > 1) {
                window = Math.max(MAX_DENSE_WINDOW, window / 8);
                continue;
            }
            for (List<ChangeEvent> revision : found.descendingMap().values()) {
                if (!page.add(revision)) {
                    return;
                }
            }
            page.searchedDownTo(from);
            if (!complete) {
                page.truncate();
            }
            if (readBytes - readBefore < READ_BYTES) {
                window = Math.max(FIRST_WINDOW, window * 2);
            }
        }
    }

    /** Collects the selected events of a window by revision. Returns false if the window was not read to its end. */
    private boolean read(long from, long through, NavigableMap<Long, List<ChangeEvent>> found) {
        HistoryQuery query = new HistoryQuery(page.selection().range(), true, true, true, READ_BYTES, READ_BYTES);
        SideEffectFilter sideEffects = new SideEffectFilter();
        long start = from;
        ByteString after = null;
        while (start <= through) {
            if (readBytes >= MAX_READ_BYTES) {
                return false;
            }
            History.HistoryPage part = history.read(query, start, after, through);
            readRows += part.rowsRead();
            if (through - from >= MAX_DENSE_WINDOW && part.throughRevision() < through) {
                readBytes += READ_BYTES;
                return false;
            }
            for (RevisionEvents revision : part.revisions()) {
                readBytes += revision.sizeBytes();
                collect(sideEffects.decode(revision, part), found);
            }
            after = part.resumeAfterKey();
            if (after == null && part.throughRevision() < start) {
                break;
            }
            start = part.throughRevision() + 1;
        }
        return true;
    }

    private void collect(List<ChangeEvent> events, NavigableMap<Long, List<ChangeEvent>> found) {
        for (ChangeEvent event : events) {
            if (page.wants(event)) {
                List<ChangeEvent> same = found.computeIfAbsent(event.getRevision(), revision -> new ArrayList<>());
                // One more than the limit shows that the revision does not fit.
                if (same.size() <= page.limit()) {
                    same.add(event);
                }
            }
        }
    }
}
