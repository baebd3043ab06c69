package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs tasks one at a time and in order on another executor, once it has been started. Thread-safe. */
final class SerialExecutor {
    /** After this many tasks, the thread is returned to the executor so that other listeners can run. */
    private static final int TASKS_IN_A_ROW = 16;

    private final Executor executor;
    private final Consumer<Throwable> broken;

    @GuardedBy("this")
    private final Queue<Runnable> tasks = new ArrayDeque<>(4);

    /** Whether a new task needs no thread, because one is scheduled or running, or because the start will schedule one. */
    @GuardedBy("this")
    private boolean running = true;

    @GuardedBy("this")
    private boolean finished;

    private volatile @Nullable Thread thread;

    /** @param broken receives the exception of a task, or of an executor that refuses to run it */
    SerialExecutor(Executor executor, Consumer<Throwable> broken) {
        this.executor = executor;
        this.broken = broken;
    }

    /** Runs the first task on this thread, and then lets the others follow. */
    void start(Runnable first) {
        guarded(first);
        synchronized (this) {
            running = !tasks.isEmpty();
            if (!running) {
                return;
            }
        }
        schedule();
    }

    void execute(Runnable task) {
        add(task, false);
    }

    /** Replaces the waiting tasks with a last one. Later tasks are dropped. */
    void finish(Runnable last) {
        add(last, true);
    }

    /** Whether the calling thread is running one of the tasks. */
    boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    private void add(Runnable task, boolean last) {
        synchronized (this) {
            if (finished) {
                return;
            }
            if (last) {
                finished = true;
                tasks.clear();
            }
            tasks.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        schedule();
    }

    private void schedule() {
        try {
            executor.execute(this::drain);
        } catch (RuntimeException e) {
            // The application has shut its executor down, so the last task runs on this thread.
            broken.accept(e);
            drain();
        }
    }

    private void drain() {
        for (int i = 0; i < TASKS_IN_A_ROW; i++) {
            Runnable task;
            synchronized (this) {
                task = tasks.poll();
                if (task == null) {
                    running = false;
                    return;
                }
            }
            guarded(task);
        }
        schedule();
    }

    private void guarded(Runnable task) {
        thread = Thread.currentThread();
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            broken.accept(e);
        } finally {
            thread = null;
        }
    }
}
