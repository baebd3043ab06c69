package dev.store.api.client;

import dev.store.api.error.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a watch. Its methods are called one at a time, in order, on the watch's executor.
 *
 * <p>A listener may block: backpressure ensures that no events are lost and few are buffered. If it throws, the watch
 * is closed with INTERNAL.
 */
@FunctionalInterface
public interface WatchListener {
    /** Receives events exactly once, in order and without gaps, even across reconnections and member failures. */
    void onEvents(WatchEvents events);

    /** Called once when the watch has been created, before any other method except {@link #onInterrupted}. */
    default void onCreated(long startRevision) {}

    /**
     * Called when a snapshot begins. Discard the state built from earlier snapshot entries and events. It is called
     * again if the connection fails before {@link #onSnapshotComplete}, and after a compaction if you set
     * {@link WatchPlan#resnapshotWhenCompacted()}.
     */
    default void onSnapshotStarted() {}

    /** Entries of the snapshot, in ascending key order. */
    default void onSnapshotEntries(List<Entry> entries) {}

    /** The snapshot is complete and reflects this revision; every change after it follows. */
    default void onSnapshotComplete(long revision) {}

    /** A progress notification: every event up to this revision has been delivered. */
    default void onProgress(long revision) {}

    /** The watch has fallen behind, and the member now serves it from the history. No events are lost. */
    default void onLagging(long behindRevision, long currentRevision) {}

    /** The connection failed. The watch resumes automatically where it left off. Called once per interruption. */
    default void onInterrupted(StoreException cause) {}

    /**
     * Called last, when the watch has closed.
     *
     * @param cause the reason; null if it was closed by {@link Watch#close()}
     */
    default void onClosed(@Nullable StoreException cause) {}
}
