package dev.store.server.kernel.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a task on an executor on demand, never concurrently with itself. If it is scheduled while it is running, it runs
 * once more. The task can therefore keep state without locks, and no wake-up is lost.
 */
public final class SerialTask {
    private final Executor executor;
    private final Runnable body;
    private final AtomicInteger requests = new AtomicInteger();

    public SerialTask(Executor executor, Runnable body) {
        this.executor = executor;
        this.body = body;
    }

    /** Schedules a run, and returns immediately. */
    public void schedule() {
        if (requests.getAndIncrement() == 0) {
            executor.execute(this::run);
        }
    }

    private void run() {
        int seen = requests.get();
        try {
            body.run();
        } finally {
            if (!requests.compareAndSet(seen, 0)) {
                requests.set(1);
                executor.execute(this::run);
            }
        }
    }
}
