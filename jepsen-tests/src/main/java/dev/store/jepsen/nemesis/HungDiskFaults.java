package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import io.grpc.StatusRuntimeException;

/** Faults that block every sync of one node. The node cannot keep up with the writes, so it must stop being ready. */
final class HungDiskFaults {
    private HungDiskFaults() {}

    static String leader(FaultContext context) {
        return hang(context, context.cluster().leader(), "leader");
    }

    static String follower(FaultContext context) {
        return hang(context, context.anyFollower(), "follower");
    }

    private static String hang(FaultContext context, Node victim, String role) {
        long before = victim.shim().delayed();
        context.times().during(victim.shim()::hangSyncs);
        try {
            Await.sleep(FaultContext.LASTING);
            if (victim.shim().delayed() == before) {
                throw new IneffectiveFaultException("no sync of " + victim + " was blocked: the fault had no effect");
            }
            if (isReady(victim)) {
                throw new HarnessException("the " + role + " " + victim + " is still ready after its disk has hung for "
                        + FaultContext.LASTING.toSeconds() + " s");
            }
        } finally {
            victim.shim().heal();
        }
        Await.until(FaultContext.RECOVERY_TIMEOUT, victim + " to be ready again", () -> isReady(victim));
        return (victim.shim().delayed() - before) + " syncs of " + victim.name()
                + " were blocked, and it was not ready";
    }

    private static boolean isReady(Node node) {
        try {
            return node.client().isReady();
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
