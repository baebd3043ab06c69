package dev.store.raft.watch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A serial executor: it runs messages one at a time, in the order in which they were posted, on any executor. It wakes
 * the executor once for all queued messages, because a wakeup costs more than most messages.
 */
final class Mailbox {
    private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);
    private static final int MESSAGES_PER_TURN = 256;

    private final Queue<Runnable> messages = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean awake = new AtomicBoolean();
    private final Executor executor;
    private final Runnable afterTurn;

    /**
     * @param afterTurn runs after each batch of messages, serially with them
     */
    Mailbox(Executor executor, Runnable afterTurn) {
        this.executor = executor;
        this.afterTurn = afterTurn;
    }

    void post(Runnable message) {
        messages.add(message);
        wake();
    }

    /**
     * Queues a message without waking the executor. It runs at the next {@link #post} or {@link #wake}, before any
     * later message.
     */
    void enqueue(Runnable message) {
        messages.add(message);
    }

    void wake() {
        if (!messages.isEmpty() && awake.compareAndSet(false, true)) {
            try {
                executor.execute(this::turn);
            } catch (RejectedExecutionException e) {
                // The hub was closed, so no watcher is left to notify.
                awake.set(false);
                messages.clear();
            }
        }
    }

    private void turn() {
        for (int i = 0; i < MESSAGES_PER_TURN; i++) {
            Runnable message = messages.poll();
            if (message == null) {
                break;
            }
            guarded(message);
        }
        guarded(afterTurn);
        awake.set(false);
        wake();
    }

    private static void guarded(Runnable message) {
        try {
            message.run();
        } catch (RuntimeException e) {
            LOG.error("a task of the watch dispatcher failed", e);
        }
    }
}
