package dev.store.api.client;

import dev.store.api.v1.RangeResult;
import java.util.List;

/**
 * The response to a range read: one page of entries.
 *
 * @param entries the entries, in the requested order
 * @param count number of all matching keys if it was requested or this page is the complete result; otherwise -1
 * @param more whether more entries match than were returned
 * @param continuation the token for the next page ({@link RangeOp#after}); empty if there is none
 * @param revision the revision that was read; older than the header's if an older one was requested
 */
public record RangeAnswer(
        Header header, List<Entry> entries, long count, boolean more, Bytes continuation, long revision)
        implements OpAnswer {
    public RangeAnswer {
        entries = List.copyOf(entries);
    }

    static RangeAnswer of(Header header, RangeResult result) {
        return new RangeAnswer(
                header,
                Entry.listOf(result.getEntriesList()),
                result.getCount(),
                result.getMore(),
                Bytes.of(result.getContinuation()),
                result.getRevision() == 0 ? header.revision() : result.getRevision());
    }
}
