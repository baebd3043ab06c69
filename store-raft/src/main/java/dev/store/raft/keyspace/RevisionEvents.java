package dev.store.raft.keyspace;

import java.util.List;

/**
 * All changes of one revision, in the order of the transaction that made them.
 *
 * @param revision the revision
 * @param events at least one change
 */
public record RevisionEvents(long revision, List<KeyEvent> events) {
    public RevisionEvents {
        // These events are immutable already, and copying would unpack them.
        events = events instanceof Changes ? events : List.copyOf(events);
        if (events.isEmpty()) {
            throw new IllegalArgumentException("events: none at revision " + revision + " (expected: at least one)");
        }
    }

    /**
     * Whether the events can be passed to watchers directly. In a very large revision, the previous records have no
     * values here. Watchers then read it from the {@linkplain History history}, which returns it in parts.
     */
    public boolean isWhole() {
        return !(events instanceof Changes changes) || changes.isWhole();
    }

    /** The approximate size of all events in bytes. */
    public long sizeBytes() {
        long bytes = 0;
        for (KeyEvent event : events) {
            bytes += event.sizeBytes();
        }
        return bytes;
    }
}
