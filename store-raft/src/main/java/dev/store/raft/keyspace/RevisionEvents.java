package dev.store.raft.keyspace;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * All changes of one revision, in the order of the transaction that made them.
 *
 * @param revision the revision
 * @param events at least one change
 */
public record RevisionEvents(long revision, List<KeyEvent> events) {
    public RevisionEvents {
        // These events are immutable already, and copying would unpack them.
        events = events instanceof Packed ? events : List.copyOf(events);
        if (events.isEmpty()) {
            throw new IllegalArgumentException("events: none at revision " + revision + " (expected: at least one)");
        }
    }

    /**
     * Whether the events can be passed to watchers directly. In a very large revision, the previous records have no
     * values here. Watchers then read it from the {@linkplain History history}, which returns it in parts.
     */
    public boolean isDeliverable() {
        return !(events instanceof Packed packed) || packed.isDeliverable();
    }

    /** The approximate size of all events in bytes. */
    public long sizeBytes() {
        long bytes = 0;
        for (KeyEvent event : events) {
            bytes += event.sizeBytes();
        }
        return bytes;
    }

    /** A list of events that is no longer modified, and may store them in a compact form that is decoded on access. */
    public abstract static class Packed extends AbstractList<KeyEvent> implements RandomAccess {
        /** Whether the events can be passed to watchers directly; see {@link RevisionEvents#isDeliverable}. */
        public abstract boolean isDeliverable();
    }
}
