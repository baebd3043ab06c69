package dev.store.server.events;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ListEventsResponse;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.RevisionEvents;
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
    private static final int MAX_RESPONSE_BYTES = 2 << 20;
    private static final int READ_BYTES = 256 << 10;
    private static final int FIRST_WINDOW = 16;

    /** A larger window is given up if it has more than one page of changes, because only its last changes may be needed. */
    private static final int MAX_DENSE_WINDOW = 512;

    private final History history;
    private final EventSelection selection;
    private final int limit;
    private final ListEventsResponse.Builder page = ListEventsResponse.newBuilder();
    private long readBytes;
    private long readRows;
    private int responseBytes;

    /** The newest revision that has not been searched yet. */
    private long next;

    RecentEvents(History history, EventSelection selection, int limit) {
        this.history = history;
        this.selection = selection;
        this.limit = limit;
    }

    /** Returns a page of the events up to and including a revision. */
    ListEventsResponse.Builder search(long newest) {
        next = newest;
        try {
            searchBackTo(oldest());
        } catch (StoreException e) {
            // A compaction during the search ends the page early. The next page starts within the remaining history.
            if (e.code() != ErrorCode.COMPACTED) {
                throw e;
            }
        }
        return page.setNextBeforeRevision(next < oldest() ? 0 : next + 1);
    }

    private long oldest() {
        return Math.max(1, history.compactRevision());
    }

    private void searchBackTo(long last) {
        // The first window is one revision, so that each page makes progress however large the revisions are.
        long window = 1;
        while (next >= last && page.getEventsCount() < limit && readBytes < MAX_READ_BYTES && readRows < MAX_ROWS) {
            long from = Math.max(last, next - window + 1);
            long readBefore = readBytes;
            NavigableMap<Long, List<ChangeEvent>> found = new TreeMap<>();
            boolean complete = read(from, next, found);
            if (!complete && window > 1) {
                window = Math.max(MAX_DENSE_WINDOW, window / 8);
                continue;
            }
            for (List<ChangeEvent> revision : found.descendingMap().values()) {
                if (!add(revision)) {
                    return;
                }
            }
            next = from - 1;
            if (!complete) {
                page.setTruncated(true);
            }
            if (readBytes - readBefore < READ_BYTES) {
                window = Math.max(FIRST_WINDOW, window * 2);
            }
        }
    }

    /** Collects the selected events of a window by revision. Returns false if the window was not read to its end. */
    private boolean read(long from, long through, NavigableMap<Long, List<ChangeEvent>> found) {
        HistoryQuery query = new HistoryQuery(selection.range(), true, true, true, READ_BYTES, READ_BYTES);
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
                for (KeyEvent change : revision.events()) {
                    ChangeEvent event = EventDecoder.decode(change);
                    if (event != null) {
                        sideEffects.add(event);
                    }
                }
                collect(sideEffects.take(revision.revision() <= part.throughRevision()), found);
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
            if (selection.includes(event)) {
                List<ChangeEvent> same = found.computeIfAbsent(event.getRevision(), revision -> new ArrayList<>());
                // One more than the limit shows that the revision does not fit.
                if (same.size() <= limit) {
                    same.add(event);
                }
            }
        }
    }

    /** Adds the events of one revision, and returns false if the page is full. Only the first revision of a page is cut. */
    private boolean add(List<ChangeEvent> events) {
        long revision = events.get(0).getRevision();
        int bytes = events.stream().mapToInt(ChangeEvent::getSerializedSize).sum();
        if (page.getEventsCount() > 0
                && (page.getEventsCount() + events.size() > limit || responseBytes + bytes > MAX_RESPONSE_BYTES)) {
            next = revision;
            return false;
        }
        next = revision - 1;
        for (ChangeEvent event : events) {
            if (page.getEventsCount() == limit || responseBytes > MAX_RESPONSE_BYTES) {
                page.setTruncated(true);
                return false;
            }
            page.addEvents(event);
            responseBytes += event.getSerializedSize();
        }
        return true;
    }
}
