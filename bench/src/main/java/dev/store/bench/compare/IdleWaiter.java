package dev.store.bench.compare;

import dev.store.bench.stats.SystemCpu;
import dev.store.harness.Shell;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Waits, for a limited time, until the machine is idle. */
public final class IdleWaiter {
    private static final double BUSY_SHARE = 0.2;
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_SAMPLES = 20;

    private final PrintStream progress;

    public IdleWaiter(PrintStream progress) {
        this.progress = progress;
    }

    /** Flushes the dirty pages of earlier runs to disk, and waits until the CPUs are mostly idle. */
    public void await() {
        // Without the sync program, the kernel still flushes the pages after a while.
        Shell.succeeds("sync");
        double busy = 1;
        for (int i = 0; i < MAX_SAMPLES && busy > BUSY_SHARE; i++) {
            busy = busyShare();
        }
        if (busy > BUSY_SHARE) {
            progress.printf(
                    Locale.ROOT,
                    "bench: the machine is still %.0f %% busy after %d s; the next results may be unreliable%n",
                    100 * busy,
                    MAX_SAMPLES * SAMPLE_INTERVAL.toSeconds());
        }
    }

    private static double busyShare() {
        long before = SystemCpu.busyMicros();
        long start = System.nanoTime();
        pause(SAMPLE_INTERVAL);
        double micros = (System.nanoTime() - start) / 1e3;
        return (SystemCpu.busyMicros() - before) / micros / Runtime.getRuntime().availableProcessors();
    }

    static void pause(Duration length) {
        try {
            TimeUnit.NANOSECONDS.sleep(length.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a comparison", e);
        }
    }
}
