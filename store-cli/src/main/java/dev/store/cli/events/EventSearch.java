package dev.store.cli.events;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.EventsGrpc;
import dev.store.api.v1.ListEventsRequest;
import dev.store.api.v1.ListEventsResponse;
import dev.store.api.v1.ReadConsistency;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.print.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The latest events that match a filter, collected from as many pages as they need.
 *
 * @param events oldest first
 * @param revision the revision at which the search began
 * @param warnings say which matching events are missing
 */
record EventSearch(List<ChangeEvent> events, long revision, List<String> warnings) {
    private static final int PAGE = 500;

    /** @param after only later revisions are wanted */
    static EventSearch run(BlockingClient client, ListEventsRequest first, int limit, long after) {
        List<ChangeEvent> found = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        ListEventsRequest.Builder request = first.toBuilder();
        long revision = 0;
        long droppedUntilMs = 0;
        long compactedUntilMs = 0;
        boolean more = true;
        // One more than the limit shows that there are older events.
        while (more && found.size() <= limit) {
            request.setLimit(Math.min(PAGE, limit + 1 - found.size()));
            ListEventsResponse page = client.unary(EventsGrpc.getListMethod(), request.build());
            if (page.getEventsList().stream()
                    .anyMatch(event -> event.getSummary().isEmpty())) {
                throw new StoreException(
                        ErrorCode.UNIMPLEMENTED,
                        client.endpoint()
                                + " runs an older version, which ignores the filters; name an upgraded member with --endpoints");
            }
            if (request.getBeforeRevision() == 0) {
                revision = page.getHeader().getRevision();
                // Any member that has this revision gives the same further pages.
                request.getReadBuilder()
                        .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .setAtLeastRevision(revision);
            }
            page.getEventsList().stream()
                    .filter(event -> event.getRevision() > after)
                    .forEach(found::add);
            droppedUntilMs = Math.max(droppedUntilMs, page.getDroppedUntilMs());
            compactedUntilMs = Math.max(compactedUntilMs, page.getCompactedUntilMs());
            if (page.getTruncated() && page.getEventsCount() > 0) {
                long before = page.getEvents(0).getRevision() + 1;
                request.setSkip(
                        (before == request.getBeforeRevision() ? request.getSkip() : 0) + page.getEventsCount());
                request.setBeforeRevision(before);
            } else {
                if (page.getTruncated()) {
                    warnings.add("revision " + page.getNextBeforeRevision() + " has too many changes to list them all");
                }
                request.setSkip(0).setBeforeRevision(page.getNextBeforeRevision());
            }
            more = limit > 0 && request.getBeforeRevision() > after + 1;
        }
        if (found.size() > limit && limit > 0) {
            warnings.add("these are the latest " + limit + " events; for older ones, use --since or --limit");
        } else if (limit > 0) {
            warnings.addAll(missing(droppedUntilMs, compactedUntilMs));
        }
        return new EventSearch(
                found.stream()
                        .limit(limit)
                        .sorted(Comparator.comparingLong(ChangeEvent::getRevision))
                        .toList(),
                revision,
                warnings);
    }

    private static List<String> missing(long droppedUntilMs, long compactedUntilMs) {
        List<String> warnings = new ArrayList<>();
        if (droppedUntilMs != 0) {
            warnings.add("some changes until " + Text.time(droppedUntilMs)
                    + " are missing, because there were too many to keep");
        }
        if (compactedUntilMs != 0) {
            warnings.add("until " + Text.time(compactedUntilMs)
                    + ", only the operators' changes are kept, because that history was compacted");
        }
        return warnings;
    }
}
