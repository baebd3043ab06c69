package dev.store.server.keys.watch;

import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchOutput;
import dev.store.raft.watch.WatchSpec;
import dev.store.raft.watch.Watcher;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One watch on a stream. Whenever the watch may have something to send, it joins the stream's queue of ready watches.
 * It is in that queue at most once.
 */
public final class OpenWatch {
    private final long id;
    private final String namespace;
    private final Consumer<OpenWatch> queue;
    private final AtomicBoolean queued = new AtomicBoolean();
    private @Nullable Watcher watcher;
    private Runnable whenClosed = () -> {};
    private boolean closed;

    /**
     * Creates the watch. Call {@link #open} to start it.
     *
     * @param queue receives the watch when it may have output
     */
    public OpenWatch(long id, String namespace, Consumer<OpenWatch> queue) {
        this.id = id;
        this.namespace = namespace;
        this.queue = queue;
    }

    /**
     * Opens the watcher. Call it once.
     *
     * @param closed runs when the watch is closed
     */
    public void open(WatchHub hub, WatchSpec spec, Runnable closed) {
        whenClosed = closed;
        watcher = hub.open(spec, this::readable);
        readable();
    }

    /** The id of the watch within its stream. */
    public long id() {
        return id;
    }

    /** The namespace of the watched keys. */
    public String namespace() {
        return namespace;
    }

    /** The next output, or null if there is none yet. Call it only after taking the watch from the queue. */
    public @Nullable WatchOutput poll(int maxBytes) {
        // Clear the flag before polling, so that a later event queues the watch again.
        queued.set(false);
        Watcher open = watcher;
        return closed || open == null ? null : open.poll(maxBytes);
    }

    /** Appends the watch to the queue, unless it is already there. */
    public void readable() {
        if (queued.compareAndSet(false, true)) {
            queue.accept(this);
        }
    }

    /** Requests a progress notification once the watch has caught up. */
    public void requestProgress() {
        Watcher open = watcher;
        if (open != null) {
            open.requestProgress();
            readable();
        }
    }

    /** Closes the watch. */
    public void close() {
        if (!closed) {
            closed = true;
            whenClosed.run();
        }
        Watcher open = watcher;
        if (open != null) {
            open.close();
        }
    }
}
