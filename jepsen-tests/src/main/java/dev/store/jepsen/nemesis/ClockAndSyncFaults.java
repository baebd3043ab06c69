package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import dev.store.harness.Shim;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/** Clock jumps, and slow or failing syncs. The preloaded {@link Shim} injects them. */
final class ClockAndSyncFaults {
    private static final int HOUR_SECONDS = 3_600;

    private ClockAndSyncFaults() {}

    static String jump(FaultContext context) {
        List<Node> nodes = context.cluster().live();
        StringBuilder how = new StringBuilder("shifted clock reads, with offsets");
        for (Node node : nodes) {
            int seconds = context.random().nextInt(2 * HOUR_SECONDS + 1) - HOUR_SECONDS;
            // Avoid an offset of zero, so that the fault affects every node.
            int off = seconds == 0 ? HOUR_SECONDS : seconds;
            how.append(' ').append(node.name()).append(':').append(off).append('s');
            node.shim().shiftClock(Duration.ofSeconds(off));
        }
        return waitAndHeal(context, nodes, Shim::shifted, how.toString());
    }

    static String strobe(FaultContext context) {
        Node leader = context.cluster().leader();
        Duration by = Duration.ofSeconds(context.random().nextBoolean() ? HOUR_SECONDS : -HOUR_SECONDS);
        long before = leader.shim().shifted();
        leader.shim().strobeClock(by, Duration.ofMillis(500));
        context.sleepBetween(3_000, 5_000);
        leader.shim().heal();
        return requireEffect(
                before, leader.shim().shifted(), "shifted clock reads, " + by + " off every other half second");
    }

    /**
     * Starts a node with a wrong date, as after a dead clock battery, makes it the leader, and restarts it with the
     * correct date.
     */
    static String startWrong(FaultContext context) {
        Node victim = context.anyNode();
        Duration by = Duration.ofDays(context.random().nextBoolean() ? 30 : -30);
        long before = victim.shim().shifted();
        victim.kill();
        victim.shim().shiftClock(by);
        victim.start();
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        MembershipFaults.lead(context, victim);
        context.sleepBetween(500, 1_500);
        victim.kill();
        victim.shim().heal();
        victim.start();
        return requireEffect(
                before,
                victim.shim().shifted(),
                "shifted clock reads by " + victim.name() + ", started " + by + " off");
    }

    static String slowSyncs(FaultContext context) {
        List<Node> victims = context.random().nextBoolean()
                ? List.of(context.cluster().leader())
                : context.cluster().live();
        Duration by = Duration.ofMillis(50 + context.random().nextInt(750));
        long before = sum(victims, Shim::delayed);
        victims.forEach(node -> node.shim().slowSyncs(by));
        context.sleepBetween(3_000, 6_000);
        victims.forEach(node -> node.shim().heal());
        return requireEffect(
                before,
                sum(victims, Shim::delayed),
                "syncs of " + ProcessFaults.names(victims) + " took " + by.toMillis() + " ms longer");
    }

    /**
     * A node must exit after a failed sync: its unsynced data may never reach the disk, even if the next sync succeeds.
     */
    static String failSync(FaultContext context) {
        Node victim = context.anyNode();
        long before = victim.shim().failed();
        victim.shim().failSyncs(1);
        try {
            Await.until(
                    Duration.ofSeconds(20),
                    "a failed sync of " + victim,
                    () -> victim.shim().failed() > before);
            int code = victim.awaitExit(Duration.ofSeconds(30));
            return "a sync failed, and " + victim.name() + " exited with code " + code;
        } finally {
            victim.shim().heal();
            if (!victim.isRunning()) {
                victim.start();
            }
        }
    }

    private static String waitAndHeal(FaultContext context, List<Node> nodes, ToLongFunction<Shim> count, String what) {
        long before = sum(nodes, count);
        context.sleepBetween(3_000, 6_000);
        nodes.forEach(node -> node.shim().heal());
        return requireEffect(before, sum(nodes, count), what);
    }

    private static long sum(List<Node> nodes, ToLongFunction<Shim> count) {
        return nodes.stream().mapToLong(node -> count.applyAsLong(node.shim())).sum();
    }

    private static String requireEffect(long before, long after, String what) {
        if (after == before) {
            throw new IneffectiveFaultException("0 " + what + ": the fault had no effect");
        }
        return (after - before) + " " + what;
    }
}
