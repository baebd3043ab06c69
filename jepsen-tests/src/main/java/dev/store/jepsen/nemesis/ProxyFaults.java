package dev.store.jepsen.nemesis;

import dev.store.harness.FaultProxy;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/** Faults of TCP connections: delay, low bandwidth, resets and blackholing. */
final class ProxyFaults {
    private static final int NARROW_BYTES = 64 * 1024;
    private static final int RESETS = 5;

    private ProxyFaults() {}

    static String slow(FaultContext context) {
        Duration delay = Duration.ofMillis(20 + context.random().nextInt(100));
        Duration jitter = Duration.ofMillis(1 + context.random().nextInt(100));
        return during(
                context,
                all(context),
                FaultProxy::delayedChunks,
                "chunks delayed by at least " + delay.toMillis() + " ms",
                () -> {
                    all(context).forEach(link -> link.slow(delay, jitter));
                    context.sleepBetween(2_000, 5_000);
                });
    }

    static String narrow(FaultContext context) {
        List<FaultProxy> links = context.cluster().leader().proxies();
        return during(
                context, links, FaultProxy::delayedChunks, "chunks throttled to " + NARROW_BYTES + " bytes/s", () -> {
                    links.forEach(link -> link.limitBandwidth(NARROW_BYTES));
                    context.sleepBetween(2_000, 5_000);
                });
    }

    static String reset(FaultContext context) {
        return during(context, all(context), FaultProxy::resets, "connections reset", () -> {
            for (int i = 0; i < RESETS; i++) {
                all(context).forEach(FaultProxy::reset);
                context.sleepBetween(100, 900);
            }
        });
    }

    static String dead(FaultContext context) {
        Node victim = context.anyNode();
        List<FaultProxy> links = victim.proxies();
        return during(
                context, links, FaultProxy::discardedBytes, "bytes to and from " + victim.name() + " discarded", () -> {
                    links.forEach(FaultProxy::blackhole);
                    context.sleepBetween(2_000, 6_000);
                });
    }

    private static String during(
            FaultContext context,
            List<FaultProxy> links,
            ToLongFunction<FaultProxy> count,
            String what,
            Runnable inject) {
        long before = links.stream().mapToLong(count).sum();
        try {
            inject.run();
        } finally {
            all(context).forEach(FaultProxy::heal);
        }
        long affected = links.stream().mapToLong(count).sum() - before;
        if (affected == 0) {
            throw new IneffectiveFaultException("0 " + what + ": the fault had no effect");
        }
        return affected + " " + what;
    }

    private static List<FaultProxy> all(FaultContext context) {
        return context.cluster().live().stream()
                .flatMap(node -> node.proxies().stream())
                .toList();
    }
}
