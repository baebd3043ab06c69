package dev.store.jepsen.workload;

import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A group of threads that each repeat one step until the group is closed. */
final class ClientThreads implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean stopped;

    /**
     * Starts client threads.
     *
     * @param name the prefix of the thread names
     * @param count the number of clients
     * @param pause the pause between two steps of a client
     * @param seeds supplies the seed of each client's random number generator
     * @param client creates a client's step
     */
    void start(String name, int count, Duration pause, Random seeds, Function<Random, Runnable> client) {
        for (int i = 0; i < count; i++) {
            Runnable step = client.apply(new Random(seeds.nextLong()));
            Thread thread = new Thread(() -> run(step, pause), name + "-client-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    boolean stopped() {
        return stopped;
    }

    /** Waits for every client to finish its current step, and rethrows the first failure of any client. */
    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join(Await.TIMEOUT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            if (thread.isAlive()) {
                throw new HarnessException(thread.getName() + " did not stop within " + Await.TIMEOUT);
            }
        }
        Throwable thrown = failure.get();
        if (thrown != null) {
            throw new HarnessException("a client failed: " + thrown, thrown);
        }
    }

    private void run(Runnable step, Duration pause) {
        try {
            while (!stopped) {
                step.run();
                Await.sleep(pause);
            }
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
        }
    }
}
