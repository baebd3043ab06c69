package dev.store.bench.fleet;

import dev.store.bench.cluster.Cluster;
import dev.store.bench.stats.ProcessStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Measures the CPU time that one member needs to accept a gRPC connection, with its TLS handshake and without a call. */
final class ConnectionCost {
    private static final int CONNECTIONS = 1_000;
    private static final int AT_ONCE = 50;
    private static final Duration POLL = Duration.ofMillis(2);

    private ConnectionCost() {}

    /** Opens a thousand connections to the first member, closes them, and returns the time for each in ms. */
    static double measureMillis(Cluster cluster, Generator generator, int timeoutSeconds) {
        List<Long> member = cluster.pids().subList(0, 1);
        List<GrpcConnection> all = new ArrayList<>();
        ProcessStats before = ProcessStats.of(member);
        while (all.size() < CONNECTIONS) {
            List<GrpcConnection> wave = new ArrayList<>();
            CompletableFuture<Boolean> served = new CompletableFuture<>();
            generator.run(() -> {
                while (wave.size() < AT_ONCE) {
                    GrpcConnection connection = new GrpcConnection(generator, null);
                    connection.connect(
                            "127.0.0.1", generator.members.getFirst(), generator.grpcTls, new Effort(), () -> {});
                    wave.add(connection);
                }
                await(generator, wave, served);
            });
            all.addAll(wave);
            if (!served.completeOnTimeout(false, timeoutSeconds, TimeUnit.SECONDS)
                    .join()) {
                break;
            }
        }
        double millis = ProcessStats.of(member).since(before).cpuMicros() / 1e3 / CONNECTIONS;
        boolean complete = generator.get(() -> all.stream().allMatch(GrpcConnection::isServed));
        generator.run(() -> all.forEach(connection -> connection.close("measured")));
        return complete ? millis : Row.TIMED_OUT;
    }

    private static void await(Generator generator, List<GrpcConnection> wave, CompletableFuture<Boolean> served) {
        if (wave.stream().allMatch(GrpcConnection::isServed)) {
            served.complete(true);
        } else if (!served.isDone()) {
            generator.after(POLL, () -> await(generator, wave, served));
        }
    }
}
