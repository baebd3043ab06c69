package dev.store.raft.watch;

/** Fans out one stream of applied changes to any number of watchers. Thread-safe. */
public interface WatchHub extends AutoCloseable {
    /**
     * Opens a watcher. Its first output is {@link WatchOutput.Created}, or {@link WatchOutput.Canceled} if it cannot be
     * served.
     *
     * @param onReadable runs when {@link Watcher#poll} may have an output after it returned null, and so never before
     *     the first poll. It runs on a thread of the hub, so it must only schedule work
     */
    Watcher open(WatchSpec spec, Runnable onReadable);

    /** The number of open watchers. */
    int size();

    /** Returns the hub's current statistics. It visits every watcher. */
    WatchStats stats();

    /** Cancels all watchers with {@code NOT_READY}. */
    @Override
    void close();
}
