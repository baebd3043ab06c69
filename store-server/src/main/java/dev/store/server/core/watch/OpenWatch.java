package dev.store.server.core.watch;

import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchOutput;
import dev.store.raft.watch.WatchSpec;
import dev.store.raft.watch.Watcher;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One watch of a stream: stands in the stream's queue whenever it may have something to say, at most once. */
public final class OpenWatch {
    private final long id;
    private final String namespace;
    private final Consumer<OpenWatch> queue;
    private final AtomicBoolean queued = new AtomicBoolean();
    private @Nullable Watcher watcher;
    private Runnable whenClosed = () -> {};
    private boolean closed;

    /**
     * Makes the watch; {@link #open} starts it.
     *
     * @param queue takes the watch in when it has something to say
     */
    public OpenWatch(long id, String namespace, Consumer<OpenWatch> queue) {
        this.id = id;
        this.namespace = namespace;
        this.queue = queue;
    }

    /**
     * Opens the watcher; to be called once.
     *
     * @param closed is told when the watch ends
     */
    public void open(WatchHub hub, WatchSpec spec, Runnable closed) {
        whenClosed = closed;
        watcher = hub.open(spec, this::readable);
        readable();
    }

    /** Number of the watch on its stream. */
    public long id() {
        return id;
    }

    /** The namespace of the watched keys. */
    public String namespace() {
        return namespace;
    }

    /** The next output, or null if there is none now. The watch must have been taken from the queue before. */
    public @Nullable WatchOutput poll(int maxBytes) {
        // Before looking, so that what arrives afterwards queues the watch again.
        queued.set(false);
        Watcher open = watcher;
        return closed || open == null ? null : open.poll(maxBytes);
    }

    /** Puts the watch at the end of the queue, unless it stands there. */
    public void readable() {
        if (queued.compareAndSet(false, true)) {
            queue.accept(this);
        }
    }

    /** Asks for progress once the watch is up to date. */
    public void requestProgress() {
        Watcher open = watcher;
        if (open != null) {
            open.requestProgress();
            readable();
        }
    }

    /** Ends the watch. */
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
