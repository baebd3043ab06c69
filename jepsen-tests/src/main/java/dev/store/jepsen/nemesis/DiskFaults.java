package dev.store.jepsen.nemesis;

import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import java.util.List;
import java.util.stream.Collectors;

/** Full disks and power losses. */
final class DiskFaults {
    private static final long MIB = 1024 * 1024;

    private DiskFaults() {}

    static String fill(FaultContext context) {
        Node victim = context.anyNode();
        victim.disk().fill();
        try {
            long free = victim.disk().freeBytes();
            if (free > MIB) {
                throw new IneffectiveFaultException(free + " bytes free on " + victim + ": the fault had no effect");
            }
            context.sleepBetween(3_000, 6_000);
            return victim.name() + " had " + free + " bytes free, and "
                    + (victim.isRunning() ? "is running" : "has exited");
        } finally {
            victim.disk().free();
            context.sleepBetween(500, 1_000);
            if (!victim.isRunning()) {
                victim.start();
            }
        }
    }

    static String powerLossOfOne(FaultContext context) {
        return losePower(context, List.of(context.anyNode()));
    }

    static String powerLossOfAll(FaultContext context) {
        return losePower(context, context.cluster().live());
    }

    private static String losePower(FaultContext context, List<Node> victims) {
        context.times().during(() -> victims.parallelStream().forEach(Node::kill));
        String evidence = victims.stream()
                .map(node -> node.name() + ": " + node.losePower())
                .collect(Collectors.joining("; "));
        context.sleepBetween(0, 1_000);
        victims.forEach(Node::start);
        return evidence;
    }
}
