package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.FaultProxy;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * The nemesis of a link between two regions. Each method runs an action during its fault, such as a fault of one of
 * the clusters. Not thread-safe.
 */
public final class LinkNemesis {
    private final List<FaultProxy> proxies;
    private final HistoryRecorder.Worker worker;
    private final Random random;
    private final List<String> log = new ArrayList<>();

    /** Creates a nemesis for the proxies through which a link reaches the members of its source. */
    public LinkNemesis(List<FaultProxy> proxies, HistoryRecorder recorder, Random random) {
        this.proxies = proxies;
        this.worker = recorder.worker();
        this.random = random;
    }

    /** The fault log: one line for each fault so far. */
    public List<String> log() {
        return List.copyOf(log);
    }

    /** Blackholes the link: its connections stay open but deliver nothing. */
    public void cut(Runnable meanwhile) {
        inject("cut-link", FaultProxy::blackhole, FaultProxy::discardedBytes, "bytes discarded", meanwhile);
    }

    /** Resets the link's connections, and each new one. */
    public void refuse(Runnable meanwhile) {
        inject("refuse-link", FaultProxy::refuse, FaultProxy::resets, "connections reset", meanwhile);
    }

    /** Adds delay and jitter in both directions. */
    public void delay(Runnable meanwhile) {
        Duration delay = Duration.ofMillis(50 + random.nextInt(350));
        String what = "chunks delayed by at least " + delay.toMillis() + " ms";
        inject("delay-link", proxy -> proxy.slow(delay, delay), FaultProxy::delayedChunks, what, meanwhile);
    }

    /** Limits the link to 64 KiB/s. */
    public void throttle(Runnable meanwhile) {
        inject(
                "throttle-link",
                proxy -> proxy.limitBandwidth(64 << 10),
                FaultProxy::delayedChunks,
                "chunks throttled",
                meanwhile);
    }

    /** Resets the link's connections every 0.2 to 1.5 s. */
    public void flap(Runnable meanwhile) {
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            long periodMs = 200L + random.nextInt(1_300);
            var _ = timer.scheduleWithFixedDelay(
                    () -> proxies.forEach(FaultProxy::reset), periodMs, periodMs, TimeUnit.MILLISECONDS);
            inject(
                    "flap-link",
                    FaultProxy::reset,
                    FaultProxy::resets,
                    "connections reset, every " + periodMs + " ms",
                    meanwhile);
        }
    }

    private void inject(
            String name,
            Consumer<FaultProxy> fault,
            ToLongFunction<FaultProxy> count,
            String what,
            Runnable meanwhile) {
        worker.invoke("nemesis-" + name, null, Map.of());
        long before = total(count);
        try {
            proxies.forEach(fault);
            Await.sleep(Duration.ofMillis(1_500 + random.nextInt(2_000)));
            Await.until(FaultContext.RECOVERY_TIMEOUT, "an effect of " + name, () -> total(count) > before);
            meanwhile.run();
        } finally {
            proxies.forEach(FaultProxy::heal);
        }
        String evidence = (total(count) - before) + " " + what;
        worker.ok(null, Map.of("proof", evidence));
        log.add(name + ": " + evidence);
    }

    private long total(ToLongFunction<FaultProxy> count) {
        return proxies.stream().mapToLong(count).sum();
    }
}
