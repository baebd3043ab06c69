package dev.store.e2e.operations;

import dev.store.api.client.StoreClient;
import dev.store.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Background clients that continuously put new keys, and record which writes were acknowledged. */
final class Writers {
    private static final int WRITERS = 3;
    /** At a higher rate, the writes would take most of the CPU time from the nodes that are restarting. */
    private static final long PAUSE_NANOS = 30_000_000;

    final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    final List<String> failures = new CopyOnWriteArrayList<>();
    private final StoreClient client;
    private final String under;
    private final AtomicLong longestNanos = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /**
     * Creates the writers.
     *
     * @param under the prefix of their keys
     */
    Writers(StoreClient client, String under) {
        this.client = client;
        this.under = under;
    }

    void start() {
        for (int i = 0; i < WRITERS; i++) {
            String prefix = under + i + "/";
            Thread thread = new Thread(() -> write(prefix), "writer-" + prefix);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    void awaitMore(int count) {
        int wanted = acknowledged.size() + count;
        Await.until(Await.TIMEOUT, wanted + " acknowledged writes", () -> acknowledged.size() >= wanted);
    }

    Duration longest() {
        return Duration.ofNanos(longestNanos.get());
    }

    void stop() {
        stopped = true;
        threads.forEach(
                thread -> Await.until(Await.TIMEOUT, "the exit of " + thread.getName(), () -> !thread.isAlive()));
    }

    private void write(String prefix) {
        for (int i = 0; !stopped; i++) {
            long start = System.nanoTime();
            try {
                client.kv().put(prefix + i, "v").get();
                acknowledged.add(prefix + i);
            } catch (ExecutionException e) {
                failures.add(prefix + i + ": " + e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            long took = System.nanoTime() - start;
            longestNanos.accumulateAndGet(took, Math::max);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
