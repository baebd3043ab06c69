package dev.store.bench.load;

import dev.store.bench.stats.Latency;
import dev.store.bench.stats.Measurement;
import dev.store.bench.stats.ProcessStats;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** Runs a fixed number of operations one at a time, each on the next connection. Any failure aborts the run. */
public final class SequentialLoad {
    private static final int TIMEOUT_SECONDS = 30;

    private SequentialLoad() {}

    /** Starts one operation per period, or without a pause if the period is zero. */
    public static Measurement run(Workload workload, long count, Duration period, Servers servers) {
        workload.prepare();
        Operation operation = workload.operation();
        Histogram nanos = new Histogram(3);
        ProcessStats serverBefore = ProcessStats.of(servers.pids());
        ProcessStats clientBefore = ProcessStats.ofSelf();
        long diskBefore = servers.diskBytes();
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            LockSupport.parkNanos(start + i * period.toNanos() - System.nanoTime());
            nanos.recordValue(time(operation, i));
        }
        return new Measurement(
                workload.name(),
                "cold",
                (System.nanoTime() - start) / 1e9,
                Latency.of(nanos),
                0,
                Latency.of(new Histogram(3)),
                ProcessStats.of(servers.pids()).since(serverBefore),
                ProcessStats.ofSelf().since(clientBefore),
                servers.diskBytes() - diskBefore,
                new TreeMap<>());
    }

    private static long time(Operation operation, int client) {
        CompletableFuture<Long> end = new CompletableFuture<>();
        long start = System.nanoTime();
        operation.start(client, new Operation.Callback() {
            @Override
            public void succeeded() {
                end.complete(System.nanoTime());
            }

            @Override
            public void failed(String code) {
                end.completeExceptionally(new IllegalStateException("operation " + client + " failed: " + code));
            }
        });
        return end.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join() - start;
    }
}
