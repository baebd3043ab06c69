package dev.store.raft.watch;

import org.jspecify.annotations.Nullable;

/**
 * One watch, whose consumer polls for outputs. A slow consumer costs bounded memory. When its buffer is full, the
 * watcher falls back to reading the history, reports {@link WatchOutput.Lagging}, and misses no event.
 */
public interface Watcher extends AutoCloseable {
    /**
     * The next output, or null if there is none now. Only one thread may call this at a time.
     *
     * @param maxBytes the target size of the encoded events; a single revision may be larger unless the watch allows
     *     fragments
     */
    @Nullable
    WatchOutput poll(int maxBytes);

    /** Asks for a {@link WatchOutput.Progress} as soon as the watcher is up to date. */
    void requestProgress();

    /** Closes the watch. It produces no more outputs. */
    @Override
    void close();
}
