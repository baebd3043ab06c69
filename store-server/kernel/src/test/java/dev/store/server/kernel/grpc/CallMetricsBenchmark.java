package dev.store.server.kernel.grpc;

import dev.store.api.v1.KVGrpc;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the cost of recording the metrics of one call. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class CallMetricsBenchmark {
    private final CallMetrics metrics = new CallMetrics();

    /** Reads the clock at the start, and records the completed call. */
    @Benchmark
    public void oneCall() {
        CallMetrics.MethodMetrics method = metrics.of(KVGrpc.getPutMethod());
        long startedAt = System.nanoTime();
        method.completed(Status.Code.OK, System.nanoTime() - startedAt);
    }
}
