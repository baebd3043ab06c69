package dev.store.raft.watch;

import dev.store.api.Limits;
import dev.store.raft.HeapScale;

/**
 * The limits of the watch hub.
 *
 * @param ringBytes the memory for recent revisions, which serve slightly lagging watchers
 * @param queueBytes the maximum size of the changes that wait for the dispatcher; beyond it, all watchers read the
 *     history
 * @param bufferRevisions the maximum number of revisions in one watcher's buffer
 * @param bufferBytes the maximum size of one watcher's buffer; a single larger revision is accepted into an empty
 *     buffer
 * @param pageBytes the target size of one read of the history or of a snapshot
 * @param joinRevisions the dispatcher itself brings a watcher up to date if it lags by at most this many revisions
 * @param watchers the maximum number of watchers
 */
public record WatchOptions(
        long ringBytes,
        long queueBytes,
        int bufferRevisions,
        int bufferBytes,
        int pageBytes,
        int joinRevisions,
        int watchers) {

    /** The limits of a member. */
    public static final WatchOptions DEFAULTS = new WatchOptions(
            (16L << 20) / HeapScale.divisor(),
            (32L << 20) / HeapScale.divisor(),
            1_024,
            1 << 20,
            256 << 10,
            512,
            HeapScale.of(Limits.WATCHES_PER_MEMBER));

    public WatchOptions {
        positive("ringBytes", ringBytes);
        positive("queueBytes", queueBytes);
        positive("bufferRevisions", bufferRevisions);
        positive("bufferBytes", bufferBytes);
        positive("pageBytes", pageBytes);
        positive("joinRevisions", joinRevisions);
        positive("watchers", watchers);
    }

    private static void positive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
        }
    }
}
