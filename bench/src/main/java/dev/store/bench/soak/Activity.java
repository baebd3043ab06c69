package dev.store.bench.soak;

import dev.store.bench.stats.Latency;
import dev.store.harness.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Recorder;

/** One part of the workload: an operation that repeats at a fixed pace, each time with a new number for its names. */
final class Activity {
    /** An activity that has not succeeded for this long has stopped working. */
    static final Duration STALL = Duration.ofMinutes(3);

    /** The requests for one number. They fail with an exception. */
    interface Step {
        void run(long number) throws Exception;
    }

    private final String name;
    private final Duration period;
    private final Step step;
    private final Recorder latency = new Recorder(2);
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private volatile long lastSuccessNanos;
    private volatile boolean stopped;

    Activity(String name, long periodMillis, Step step) {
        this.name = name;
        this.period = Duration.ofMillis(periodMillis);
        this.step = step;
    }

    /**
     * Returns a step that keeps the newest {@code live} items. A failed removal is repeated before anything else is created, so failures
     * never add live data. {@code remove} must accept an item that does not exist.
     */
    static Step turnover(int live, Step create, Step remove) {
        AtomicLong oldest = new AtomicLong();
        return number -> {
            while (oldest.get() <= number - live) {
                remove.run(oldest.get());
                oldest.incrementAndGet();
            }
            create.run(number);
        };
    }

    /** Fails the operation if a response lacks the expected text. */
    static void expect(String response, String text) {
        if (!response.contains(text)) {
            throw new IllegalStateException("the response does not contain " + text);
        }
    }

    /** Starts the activity's thread. It does not catch up after a slow operation, because that would be a burst. */
    void start() {
        Thread thread = new Thread(this::repeat, "soak-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat() {
        while (!stopped) {
            long startNanos = System.nanoTime();
            runOnce();
            Await.sleep(period.minusNanos(System.nanoTime() - startNanos));
        }
    }

    void runOnce() {
        long startNanos = System.nanoTime();
        try {
            step.run(operations());
            lastSuccessNanos = System.nanoTime();
            latency.recordValue(lastSuccessNanos - startNanos);
            successes.incrementAndGet();
        } catch (Exception e) {
            if (!stopped) {
                failures.incrementAndGet();
                System.err.println("bench: " + Instant.now() + " " + name + ": " + e);
            }
        }
    }

    void stop() {
        stopped = true;
    }

    String name() {
        return name;
    }

    long operations() {
        return successes.get() + failures.get();
    }

    long failures() {
        return failures.get();
    }

    /** Returns the latency of the operations that have succeeded since the previous call. */
    Latency takeLatency() {
        return Latency.of(latency.getIntervalHistogram());
    }

    /** Returns whether most operations have succeeded, and one of them recently. */
    boolean works(long nowNanos) {
        return successes.get() > failures.get() && nowNanos - lastSuccessNanos < STALL.toNanos();
    }
}
