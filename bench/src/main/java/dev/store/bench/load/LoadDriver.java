package dev.store.bench.load;

import dev.store.bench.stats.Latency;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.ProcessStats;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a {@link Workload} according to a {@link LoadPlan}, and measures it. */
public final class LoadDriver {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    private final Servers servers;
    private final LatencyRecorder timings = new LatencyRecorder();
    private final PrintStream progress;

    /** Creates a driver that reports its progress to a stream. */
    public LoadDriver(Servers servers, PrintStream progress) {
        this.servers = servers;
        this.progress = progress;
    }

    /** Returns the recorder, so that workloads can record the latency of their events. */
    public LatencyRecorder timings() {
        return timings;
    }

    /**
     * Prepares and runs the workload. Returns the measurement of the cold interval, if the plan has one, and of the
     * warm interval.
     */
    public List<Measurement> run(Workload workload, LoadPlan plan) {
        return run(workload, plan, () -> {});
    }

    /** Like {@link #run(Workload, LoadPlan)}, with an action between the warm-up and the measurement. */
    public List<Measurement> run(Workload workload, LoadPlan plan, Runnable afterWarmUp) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "bench-timer");
            thread.setDaemon(true);
            return thread;
        });
        try {
            workload.prepare();
            Operation operation = workload.operation();
            LoadLoop loop = plan.rate() > 0
                    ? new OpenLoop(operation, plan, timings)
                    : new ClosedLoop(operation, plan.clients(), timings, timer);
            List<Measurement> measurements = new ArrayList<>();
            timings.nextInterval();
            loop.start();
            if (!plan.cold().isZero()) {
                measurements.add(measure(workload.name(), "cold", plan.cold()));
            }
            pause(plan.warmUp().minus(plan.cold()));
            afterWarmUp.run();
            measurements.add(measure(workload.name(), "warm", plan.measured()));
            loop.stop();
            drain(workload.name(), loop);
            return measurements;
        } finally {
            timer.shutdownNow();
        }
    }

    private Measurement measure(String name, String phase, Duration length) {
        timings.nextInterval();
        ProcessStats serverBefore = ProcessStats.of(servers.pids());
        long diskBefore = servers.diskBytes();
        ProcessStats clientBefore = ProcessStats.ofSelf();
        long start = System.nanoTime();
        pause(length);
        LatencyRecorder.Interval interval = timings.nextInterval();
        // On a busy machine, one operation on a cold node may outlast the interval. Extend it to report a low rate
        // instead of zero.
        while (interval.isEmpty() && System.nanoTime() - start < DRAIN_TIMEOUT.toNanos()) {
            pause(length);
            LatencyRecorder.Interval more = timings.nextInterval();
            more.events().add(interval.events());
            interval = more;
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        Measurement measurement = new Measurement(
                name,
                phase,
                seconds,
                Latency.of(interval.operations()),
                interval.events().getTotalCount(),
                Latency.of(interval.events()),
                ProcessStats.of(servers.pids()).since(serverBefore),
                ProcessStats.ofSelf().since(clientBefore),
                servers.diskBytes() - diskBefore,
                interval.errors());
        progress.printf(
                "bench: %s (%s): %.0f/s, p50 %.2f ms, p99 %.2f ms%n",
                name,
                phase,
                measurement.perSecond(),
                measurement.latency().p50() / 1e3,
                measurement.latency().p99() / 1e3);
        return measurement;
    }

    private void drain(String name, LoadLoop loop) {
        long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        while (loop.inFlight() > 0 && System.nanoTime() < deadline) {
            pause(Duration.ofMillis(5));
        }
        if (loop.inFlight() > 0) {
            progress.printf(
                    "bench: %s: %d operations have no response after %d s%n",
                    name, loop.inFlight(), DRAIN_TIMEOUT.toSeconds());
        }
    }

    private static void pause(Duration length) {
        try {
            TimeUnit.NANOSECONDS.sleep(length.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a workload", e);
        }
    }
}
