package dev.store.api.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Schedules delayed tasks on one daemon thread, which is started on first use. When the timer is closed, pending tasks
 * run immediately, so that they notice that the client is closed.
 */
final class Timer {
    private final Set<Task> waiting = ConcurrentHashMap.newKeySet();
    private @Nullable ScheduledThreadPoolExecutor thread;
    private boolean closed;

    /** Runs {@code action} after the delay, or when the timer is closed. */
    Task after(long delayNanos, Runnable action) {
        Task task = new Task(action);
        synchronized (this) {
            if (!closed) {
                waiting.add(task);
                task.clock = thread().schedule(task, Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
                return task;
            }
        }
        task.run();
        return task;
    }

    private ScheduledThreadPoolExecutor thread() {
        ScheduledThreadPoolExecutor running = thread;
        if (running == null) {
            running = new ScheduledThreadPoolExecutor(1, action -> {
                Thread daemon = new Thread(action, "store-client-timer");
                daemon.setDaemon(true);
                return daemon;
            });
            // Most tasks are cancelled long before they are due, and some are scheduled a day ahead.
            running.setRemoveOnCancelPolicy(true);
            thread = running;
        }
        return running;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** The number of pending tasks, for tests. */
    int size() {
        return waiting.size();
    }

    void close() {
        List<Task> left;
        synchronized (this) {
            closed = true;
            if (thread != null) {
                thread.shutdownNow();
            }
            left = new ArrayList<>(waiting);
        }
        for (Task task : left) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                // The remaining tasks must still run.
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        }
    }

    /** A scheduled task, which runs once unless it is cancelled first. */
    final class Task implements Runnable {
        private @Nullable Runnable action;
        private volatile @Nullable ScheduledFuture<?> clock;

        private Task(Runnable action) {
            this.action = action;
        }

        @Override
        public void run() {
            Runnable due = take();
            if (due != null) {
                due.run();
            }
        }

        void cancel() {
            take();
            ScheduledFuture<?> running = clock;
            if (running != null) {
                running.cancel(false);
            }
        }

        private synchronized @Nullable Runnable take() {
            waiting.remove(this);
            Runnable taken = action;
            action = null;
            return taken;
        }
    }
}
