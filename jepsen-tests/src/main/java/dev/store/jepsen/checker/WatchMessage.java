package dev.store.jepsen.checker;

import java.util.List;

/** One message that a watcher received. */
public sealed interface WatchMessage {
    /**
     * The watch was created, for the first time or after a reconnect.
     *
     * @param startRevision the first revision that was requested
     */
    record Created(long startRevision) implements WatchMessage {}

    /**
     * A batch of events.
     *
     * @param changes the events
     * @param fragment whether more events of the last revision follow
     */
    record Events(List<Change> changes, boolean fragment) implements WatchMessage {
        public Events {
            changes = List.copyOf(changes);
        }
    }

    /**
     * A progress notification.
     *
     * @param revision the revision up to which all events have been sent
     */
    record Progress(long revision) implements WatchMessage {}

    /**
     * The watch was cancelled because the revisions that it needed were compacted.
     *
     * @param compactRevision the first revision at which a watch can start
     */
    record Compacted(long compactRevision) implements WatchMessage {}
}
