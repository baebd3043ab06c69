package dev.store.bench.interfaces;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.store.bench.stats.ProcessStats;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends requests to one target in a closed loop. A failed request ends the loop. */
final class Driver implements AutoCloseable {
    static final int CLIENTS = 8;
    static final int SEEDING_CLIENTS = 32;

    private static final int MIN_RUNS = 3;

    /** How long blocking queries get to reach the server before the change. */
    private static final Duration SETTLING = Duration.ofMillis(150);

    /** @param bytes those of the responses to one run of the script, as they were sent */
    record Result(double perSecond, double cpuMicros, double bytes) {}

    private final Target target;
    private final int clients;
    private final Transport transport;
    private final LongAdder runs = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    Driver(Target target, int clients) {
        this.target = target;
        this.clients = clients;
        // The additional client makes the change that the others wait for.
        this.transport = target.connect().apply(clients + 1);
    }

    /** Sends each step once, in any order. */
    void sendAll(List<Script.Step> steps) {
        AtomicInteger next = new AtomicInteger();
        loop(client -> {
            int index = next.getAndIncrement();
            return index < steps.size() ? transport.send(client, steps.get(index)) : null;
        });
    }

    /** Runs a script once on each client, in turn. */
    void runOnEach(Script script, DataSet data) {
        for (int client = 0; client < clients; client++) {
            var _ = run(script, client, new Variables(data, new SplittableRandom(0), client))
                    .join();
        }
    }

    private CompletableFuture<?> run(Script script, int client, Variables variables) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (Script.Step step : script.steps()) {
            done = done.thenCompose(_ -> transport.send(client, variables.fill(step)))
                    .thenAccept(reply -> {
                        bytes.add(reply.bytes());
                        variables.add(reply);
                    });
        }
        return done.thenRun(runs::increment);
    }

    /** Repeats a script for about this time, after an untimed first round, which opens the connections. */
    Result time(Script script, DataSet data, Duration time) {
        List<SplittableRandom> randoms = IntStream.rangeClosed(0, clients)
                .mapToObj(SplittableRandom::new)
                .toList();
        IntFunction<Variables> variables = client -> new Variables(data, randoms.get(client), client);
        if (!script.wakesWaiters() && clients > 1) {
            loop(client -> runs.sum() == 0 ? run(script, client, variables.apply(client)) : null);
        }
        runs.reset();
        bytes.reset();
        ProcessStats before = ProcessStats.of(target.pids());
        long start = System.nanoTime();
        BooleanSupplier more = () -> runs.sum() < MIN_RUNS || System.nanoTime() - start < time.toNanos();
        long nanos = 0;
        if (script.wakesWaiters()) {
            while (more.getAsBoolean()) {
                nanos += wake(script, variables.apply(clients));
            }
        } else {
            loop(client -> more.getAsBoolean() ? run(script, client, variables.apply(client)) : null);
            nanos = System.nanoTime() - start;
        }
        double count = runs.doubleValue();
        return new Result(
                count * 1e9 / nanos,
                ProcessStats.of(target.pids()).since(before).cpuMicros() / count,
                bytes.doubleValue() / count);
    }

    /** Returns the time from the start of a change until the last waiter has its response. */
    private long wake(Script script, Variables variables) {
        Script.Step query = variables.fill(script.steps().getFirst());
        long index = transport.send(clients, query).join().index();
        Script.Step blocking = new Script.Step(query.method(), query.path() + "&wait=20s&index=" + index, "");
        List<CompletableFuture<Transport.Reply>> waiters = IntStream.range(0, clients)
                .mapToObj(client -> transport.send(client, blocking))
                .toList();
        Uninterruptibles.sleepUninterruptibly(SETTLING);
        long start = System.nanoTime();
        CompletableFuture<?> change =
                transport.send(clients, variables.fill(script.steps().getLast()));
        waiters.forEach(waiter -> bytes.add(waiter.join().bytes()));
        long nanos = System.nanoTime() - start;
        var _ = change.join();
        runs.increment();
        return nanos;
    }

    /** Gives each client work until the function returns null for it. */
    private void loop(IntFunction<@Nullable CompletableFuture<?>> work) {
        List<CompletableFuture<Boolean>> ends =
                Stream.generate(CompletableFuture<Boolean>::new).limit(clients).toList();
        for (int client = 0; client < clients; client++) {
            next(work, client, ends.get(client));
        }
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)).join();
    }

    private static void next(
            IntFunction<@Nullable CompletableFuture<?>> work, int client, CompletableFuture<Boolean> end) {
        CompletableFuture<?> step = work.apply(client);
        if (step == null) {
            end.complete(true);
            return;
        }
        var _ = step.thenRun(() -> next(work, client, end)).exceptionally(failure -> {
            end.completeExceptionally(failure);
            return null;
        });
    }

    @Override
    public void close() {
        transport.close();
    }
}
