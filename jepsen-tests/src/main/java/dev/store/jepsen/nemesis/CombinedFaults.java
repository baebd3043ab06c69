package dev.store.jepsen.nemesis;

import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import dev.store.harness.ProxiedConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** Faults that overlap in time. Some bugs need several faults at once, and never appear when faults are sequential. */
final class CombinedFaults {
    private static final Duration STALL = Duration.ofSeconds(60);
    private static final Duration IN_FLIGHT = Duration.ofMillis(600);
    private static final int RESETS = 3;

    private CombinedFaults() {}

    static String two(FaultContext context) {
        return overlap(context, 2);
    }

    static String three(FaultContext context) {
        return overlap(context, 3);
    }

    /** Starts random disruptions one by one, keeps them all active for a while, and stops them in random order. */
    private static String overlap(FaultContext context, int count) {
        List<OverlappingFault> all = new ArrayList<>(List.of(OverlappingFault.values()));
        Collections.shuffle(all, context.random());
        List<OverlappingFault.Started> started = new ArrayList<>();
        try {
            for (OverlappingFault next : all.subList(0, count).stream().sorted().toList()) {
                started.add(next.start(context, context.anyNode()));
                context.sleepBetween(0, 1_000);
            }
            context.sleepBetween(1_000, 3_000);
            return started.stream().map(OverlappingFault.Started::description).collect(Collectors.joining(", while "));
        } finally {
            Collections.shuffle(started, context.random());
            for (OverlappingFault.Started each : started) {
                each.end().run();
                context.sleepBetween(0, 1_000);
            }
        }
    }

    /**
     * Leaves the leader with a bare majority, in which one follower's disk stalls. Entries to that follower are delayed while
     * its other connection is reset, so the leader sends them twice. Then both lose power, and the others form a majority
     * without the old leader. A write that was acknowledged during the stall is lost at that point.
     */
    static String resendToStalledDisk(FaultContext context) {
        Node leader = context.cluster().leader();
        List<Node> followers = context.shuffled();
        followers.remove(leader);
        Node stalled = followers.get(0);
        List<Node> absent = followers.subList(1, 1 + followers.size() / 2);
        absent.forEach(Node::kill);
        context.sleepBetween(300, 800);
        long delayed = stalled.shim().delayed();
        int resets = stallAndReset(context, stalled);
        List.of(leader, stalled).parallelStream().forEach(Node::kill);
        stalled.shim().heal();
        String power = leader.losePower() + "; " + stalled.losePower();
        stalled.start();
        absent.forEach(Node::start);
        String successor = context.awaitNewLeader(leader);
        leader.start();
        if (resets == 0 || stalled.shim().delayed() == delayed) {
            throw new IneffectiveFaultException("no connection to " + stalled + " was reset while its disk stalled");
        }
        return resets + " connections to " + stalled.name() + " reset while its disk stalled and "
                + ProcessFaults.names(absent) + " was down; it and " + leader.name() + " lost power (" + power + "), "
                + successor;
    }

    /**
     * Stalls the disk, delays the connection that carries entries, and resets the others. Returns the number of resets.
     */
    private static int stallAndReset(FaultContext context, Node follower) {
        int resets = 0;
        for (int i = 0; i < RESETS; i++) {
            List<ProxiedConnection> active = follower.raftProxy().activeConnections(FaultContext.RECOVERY_TIMEOUT);
            active.stream().limit(1).forEach(entries -> entries.delay(IN_FLIGHT));
            follower.shim().slowSyncs(STALL);
            context.sleepBetween(50, 200);
            for (ProxiedConnection other : active.subList(Math.min(1, active.size()), active.size())) {
                other.reset();
                resets++;
            }
            context.sleepBetween(1_000, 1_500);
        }
        return resets;
    }
}
