package dev.store.raft.watch;

import dev.store.api.error.ErrorCode;

/**
 * One output of a watcher. The consumer must pass the outputs on in order.
 *
 * <p>Events and key-value pairs are already encoded. Each element is a serialized {@code store.v1.Event} or
 * {@code store.v1.KeyValue}, created once and shared by all watchers that receive it.
 */
public sealed interface WatchOutput {
    /** The revision that this output refers to. */
    long revision();

    /** The watch was created. */
    record Created(long revision, long startRevision) implements WatchOutput {}

    /** One page of the initial snapshot. */
    record SnapshotEntries(long revision, EncodedList entries) implements WatchOutput {}

    /** The snapshot is complete; events after this revision follow. */
    record SnapshotComplete(long revision) implements WatchOutput {}

    /**
     * Events up to and including a revision.
     *
     * @param fragment whether more events of the same revision follow
     */
    record Events(long revision, EncodedList events, boolean fragment) implements WatchOutput {}

    /**
     * A progress notification: all events up to the revision were delivered, and all later events have a higher
     * revision.
     */
    record Progress(long revision) implements WatchOutput {}

    /** The watcher fell behind, and now reads the history. */
    record Lagging(long revision, long currentRevision) implements WatchOutput {}

    /**
     * The watch was canceled.
     *
     * @param compactRevision the compaction revision if compaction is the reason; otherwise 0
     */
    record Canceled(long revision, ErrorCode code, String message, long compactRevision) implements WatchOutput {}
}
