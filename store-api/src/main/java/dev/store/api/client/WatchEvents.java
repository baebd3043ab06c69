package dev.store.api.client;

import java.util.List;

/**
 * A batch of events in revision order. Within a revision they are in transaction order.
 *
 * @param revision with this batch, every matching event up to and including this revision has been delivered, unless
 *     {@code complete} is false
 * @param events the events
 * @param complete false if more events of the same revision follow; always true without {@link WatchPlan#fragments()}
 */
public record WatchEvents(long revision, List<WatchEvent> events, boolean complete) {
    public WatchEvents {
        events = List.copyOf(events);
    }
}
