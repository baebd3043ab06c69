package dev.store.server.events;

import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.ListEventsResponse;
import java.util.Collection;
import java.util.List;

/** One page of events while it is collected, from the newest revision backwards. Not thread-safe. */
final class EventPage {
    private static final int MAX_RESPONSE_BYTES = 2 << 20;

    private final EventSelection selection;
    private final int limit;
    private final long firstRevision;
    private final ListEventsResponse.Builder response = ListEventsResponse.newBuilder();
    private int toSkip;
    private int responseBytes;
    private boolean full;

    /** The newest revision that has not been searched yet. */
    private long next;

    /** @param skip the number of events of the newest revision that the caller already has */
    EventPage(EventSelection selection, int limit, long newest, int skip) {
        this.selection = selection;
        this.limit = limit;
        this.firstRevision = newest;
        this.next = newest;
        this.toSkip = skip;
    }

    EventSelection selection() {
        return selection;
    }

    int limit() {
        return limit;
    }

    long next() {
        return next;
    }

    boolean isFull() {
        return full || response.getEventsCount() >= limit;
    }

    /** Whether an event belongs on the page. Ask only once for each event, because this counts the skipped ones. */
    boolean wants(ChangeEvent event) {
        return selection.includes(event) && (event.getRevision() != firstRevision || toSkip-- <= 0);
    }

    /** Notes that the page has all events of this revision and of the later ones. */
    void searchedDownTo(long revision) {
        next = Math.min(next, revision - 1);
    }

    /** Adds the events of one revision, and returns false if they do not all fit. Only the first revision of a page is cut. */
    boolean add(List<ChangeEvent> events) {
        long revision = events.getFirst().getRevision();
        int bytes = events.stream().mapToInt(ChangeEvent::getSerializedSize).sum();
        if (response.getEventsCount() > 0
                && (response.getEventsCount() + events.size() > limit || responseBytes + bytes > MAX_RESPONSE_BYTES)) {
            next = revision;
            full = true;
            return false;
        }
        next = revision - 1;
        for (ChangeEvent event : events) {
            if (response.getEventsCount() == limit || responseBytes > MAX_RESPONSE_BYTES) {
                truncate();
                return false;
            }
            response.addEvents(event);
            responseBytes += event.getSerializedSize();
        }
        return true;
    }

    /** Ends the page within its only revision. */
    void truncate() {
        response.setTruncated(true);
        full = true;
    }

    void passCompaction(long atMs) {
        response.setCompactedUntilMs(atMs);
    }

    /** Reports those of the gaps that the search has passed. */
    void addGaps(Collection<ChangeEvent> gaps) {
        for (ChangeEvent gap : gaps) {
            if (gap.getRevision() > next
                    && !selection.isTooOld(gap)
                    && (gap.getNamespace().isEmpty() || selection.coversNamespace(gap))) {
                response.setDroppedUntilMs(Math.max(response.getDroppedUntilMs(), gap.getAtMs()));
            }
        }
    }

    ListEventsResponse.Builder response() {
        return response.setNextBeforeRevision(next <= 0 ? 0 : next + 1);
    }
}
