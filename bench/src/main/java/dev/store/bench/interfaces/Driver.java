package dev.store.bench.interfaces;

import dev.store.bench.load.HttpClients;
import dev.store.bench.stats.ProcessStats;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BinaryOperator;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends requests to one target in a closed loop. Any response other than 2xx ends the benchmark. */
final class Driver implements AutoCloseable {
    static final int CLIENTS = 8;

    private static final Pattern ID = Pattern.compile("^\\{\\s*\"ID\":\\s*\"([^\"]+)");

    /** @param bytes those of the responses to one run of the script, as they were sent */
    record Result(double perSecond, double cpuMicros, double bytes) {}

    private final Target target;
    private final Map<String, String> headers;
    private final HttpClients http;

    Driver(Target target, Map<String, String> headers) {
        this.target = target;
        this.headers = headers;
        this.http = new HttpClients(target.endpoints(), CLIENTS, 1);
    }

    /** Sends each step once, in any order. */
    void sendAll(List<Script.Step> steps) {
        AtomicInteger next = new AtomicInteger();
        loop(client -> {
            int index = next.getAndIncrement();
            return index < steps.size() ? send(client, steps.get(index)) : null;
        });
    }

    /** Sends a step on each connection, and so to every member. */
    void sendToEach(Script.Step step) {
        for (int client = 0; client < CLIENTS; client++) {
            var _ = send(client, step).join();
        }
    }

    /** Repeats a script for about this time. */
    Result time(Script script, DataSet data, Duration time) {
        List<SplittableRandom> randoms =
                IntStream.range(0, CLIENTS).mapToObj(SplittableRandom::new).toList();
        LongAdder runs = new LongAdder();
        LongAdder bytes = new LongAdder();
        ProcessStats before = ProcessStats.of(target.pids());
        long start = System.nanoTime();
        loop(client -> {
            if (runs.sum() > 0 && System.nanoTime() - start > time.toNanos()) {
                return null;
            }
            BinaryOperator<String> fill = data.fill(randoms.get(client), client);
            CompletableFuture<String> lastId = CompletableFuture.completedFuture("");
            for (Script.Step step : script.steps()) {
                lastId = lastId.thenCompose(id -> send(
                                client,
                                new Script.Step(
                                        step.method(), fill.apply(step.path(), id), fill.apply(step.body(), id)))
                        .thenApply(response -> {
                            bytes.add(response.bytes());
                            Matcher received = ID.matcher(response.body());
                            return received.lookingAt() ? received.group(1) : id;
                        }));
            }
            return lastId.thenRun(runs::increment);
        });
        double count = runs.doubleValue();
        return new Result(
                count * 1e9 / (System.nanoTime() - start),
                ProcessStats.of(target.pids()).since(before).cpuMicros() / count,
                bytes.doubleValue() / count);
    }

    /** Gives each client work until the function returns null for it. */
    private static void loop(IntFunction<@Nullable CompletableFuture<?>> work) {
        List<CompletableFuture<Boolean>> ends =
                Stream.generate(CompletableFuture<Boolean>::new).limit(CLIENTS).toList();
        for (int client = 0; client < CLIENTS; client++) {
            next(work, client, ends.get(client));
        }
        ends.forEach(CompletableFuture::join);
    }

    private static void next(
            IntFunction<@Nullable CompletableFuture<?>> work, int client, CompletableFuture<Boolean> end) {
        CompletableFuture<?> step = work.apply(client);
        if (step == null) {
            end.complete(true);
            return;
        }
        var _ = step.whenComplete((_, failure) -> {
            if (failure == null) {
                next(work, client, end);
            } else {
                end.completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<HttpClients.Response> send(int client, Script.Step step) {
        return http.send(client, step.method(), target.prefix() + step.path(), step.body(), headers)
                .thenApply(response -> {
                    if (response.status() / 100 != 2) {
                        throw new IllegalStateException(step.method() + " " + step.path() + " at " + target.endpoints()
                                + ": " + response.status() + " " + response.body());
                    }
                    return response;
                });
    }

    @Override
    public void close() {
        http.close();
    }
}
