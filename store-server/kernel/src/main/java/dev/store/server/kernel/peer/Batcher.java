package dev.store.server.kernel.peer;

import com.google.protobuf.MessageLite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Collects messages from any thread, and passes them on in batches on one event loop. A batch holds the messages that were added before
 * the loop got to it, so a single message does not wait for others.
 */
final class Batcher<T extends MessageLite> {
    /** A batch of several messages is at most this large. */
    static final int MAX_BYTES = 256 * 1024;

    private final Executor loop;
    private final Consumer<List<T>> sender;

    /** Guarded by this. */
    private List<T> queued = new ArrayList<>();

    /** @param loop runs tasks one at a time, in order */
    Batcher(Executor loop, Consumer<List<T>> sender) {
        this.loop = loop;
        this.sender = sender;
    }

    void add(T message) {
        boolean first;
        synchronized (this) {
            first = queued.isEmpty();
            queued.add(message);
        }
        if (first) {
            loop.execute(this::flush);
        }
    }

    /** Passes on everything that was added so far. Must be called on the loop. */
    void flush() {
        List<T> messages;
        synchronized (this) {
            messages = queued;
            queued = new ArrayList<>();
        }
        int start = 0;
        long bytes = 0;
        for (int i = 0; i < messages.size(); i++) {
            int size = messages.get(i).getSerializedSize();
            if (i > start && bytes + size > MAX_BYTES) {
                sender.accept(messages.subList(start, i));
                start = i;
                bytes = 0;
            }
            bytes += size;
        }
        if (start < messages.size()) {
            sender.accept(messages.subList(start, messages.size()));
        }
    }
}
