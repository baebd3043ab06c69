package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the callbacks of one watch listener, and runs them one at a time and in order on an executor. The flow-control
 * credit of the source stream bounds the queue: each item returns its credit when it is delivered or dropped.
 */
final class ListenerQueue implements Runnable {
    /**
     * After this many consecutive callbacks, the thread is returned to the executor so that other listeners can run.
     */
    private static final int CALLS_IN_A_ROW = 16;

    private record Item(Runnable call, @Nullable WatchStream credit) {}

    private final Executor executor;
    private final Consumer<WatchStream> returnCredit;
    private final Consumer<Throwable> broken;

    @GuardedBy("this")
    private final Queue<Item> queue = new ArrayDeque<>();

    /** Whether this queue is scheduled or running on the executor. It is true while there are items. */
    @GuardedBy("this")
    private boolean running;

    /** Set when the listener has thrown. Only the final callback is still delivered. */
    @GuardedBy("this")
    private boolean dropping;

    /** Set when the final callback is queued. Nothing is added after it. */
    @GuardedBy("this")
    private boolean ended;

    private final AtomicLong delivered = new AtomicLong();

    /**
     * Creates an empty queue.
     *
     * @param returnCredit receives the credit of an item; called without locks held
     * @param broken called when the listener throws or the executor rejects a task; only the final callback is
     *     delivered after that
     */
    ListenerQueue(Executor executor, Consumer<WatchStream> returnCredit, Consumer<Throwable> broken) {
        this.executor = executor;
        this.returnCredit = returnCredit;
        this.broken = broken;
    }

    void add(Runnable call, @Nullable WatchStream credit) {
        boolean dropped;
        boolean start = false;
        synchronized (this) {
            dropped = ended || dropping;
            if (!dropped) {
                queue.add(new Item(call, credit));
                start = !running;
                running = true;
            }
        }
        if (dropped && credit != null) {
            returnCredit.accept(credit);
        }
        if (start) {
            schedule();
        }
    }

    /** Queues the final callback. With {@code atOnce}, the pending callbacks are dropped first. */
    void end(Runnable last, boolean atOnce) {
        List<WatchStream> credits = List.of();
        boolean start;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            if (atOnce) {
                credits = credits();
                queue.clear();
            }
            queue.add(new Item(last, null));
            start = !running;
            running = true;
        }
        credits.forEach(returnCredit);
        if (start) {
            schedule();
        }
    }

    /** Returns the credits of all pending items now, so that this listener no longer blocks their stream. */
    void releaseCredits() {
        List<WatchStream> credits;
        synchronized (this) {
            credits = credits();
            List<Item> waiting = new ArrayList<>(queue);
            queue.clear();
            for (Item item : waiting) {
                queue.add(new Item(item.call(), null));
            }
        }
        credits.forEach(returnCredit);
    }

    synchronized int waiting() {
        return queue.size();
    }

    /** The number of completed callbacks. */
    long delivered() {
        return delivered.get();
    }

    @GuardedBy("this")
    private List<WatchStream> credits() {
        List<WatchStream> credits = new ArrayList<>();
        for (Item item : queue) {
            if (item.credit() != null) {
                credits.add(item.credit());
            }
        }
        return credits;
    }

    private void schedule() {
        try {
            executor.execute(this);
        } catch (RuntimeException e) {
            // The executor was shut down while the watch was open, so run the final callback on this thread.
            failed(e);
            run();
        }
    }

    private void failed(Throwable failure) {
        List<WatchStream> credits = List.of();
        synchronized (this) {
            if (!ended) {
                dropping = true;
                credits = credits();
                queue.clear();
            }
        }
        credits.forEach(returnCredit);
        broken.accept(failure);
    }

    @Override
    public void run() {
        for (int i = 0; i < CALLS_IN_A_ROW; i++) {
            Item item;
            synchronized (this) {
                item = queue.poll();
                if (item == null) {
                    running = false;
                    return;
                }
            }
            try {
                item.call().run();
            } catch (RuntimeException | Error e) {
                failed(e);
            }
            delivered.incrementAndGet();
            if (item.credit() != null) {
                returnCredit.accept(item.credit());
            }
        }
        schedule();
    }
}
