package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.IneffectiveFaultException;
import dev.store.harness.Node;
import java.time.Duration;
import java.util.List;

/**
 * Gives the cluster two leaders at once, in different terms. Clients reach both.
 *
 * <p>An isolated leader steps down after its maximum election timeout, which is about when the others elect a new one.
 * So an ordinary partition does not test what a stale leader responds. Here the leader has a longer timeout than the
 * others, as if its clock ran slowly.
 */
final class StaleLeaderFault {
    private static final String TIMEOUT_SETTING = "raft.election-timeout-max";

    /** It must be less than {@code peer.propose-timeout}. */
    private static final String LONG_TIMEOUT = "9s";

    private static final Duration MIN_OVERLAP = Duration.ofSeconds(1);

    private StaleLeaderFault() {}

    static String isolate(FaultContext context) {
        Node victim = context.anyFollower();
        victim.kill();
        victim.set(TIMEOUT_SETTING, LONG_TIMEOUT);
        victim.start();
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        establishLeader(context, victim);

        List<Node> others =
                context.cluster().live().stream().filter(node -> node != victim).toList();
        String evidence = PartitionFaults.cut(
                context,
                () -> PartitionFaults.separate(context, List.of(victim), others),
                () -> context.awaitNewLeader(victim) + ", " + awaitStepDown(victim));

        // The node rejoins before its restart, which would discard what it got wrong in memory.
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        victim.kill();
        victim.unset(TIMEOUT_SETTING);
        victim.start();
        return evidence;
    }

    /** A node that is still applying its backlog gives up the leadership at once. */
    private static void establishLeader(FaultContext context, Node node) {
        Await.until(FaultContext.RECOVERY_TIMEOUT, "a stable leadership of " + node, () -> {
            if (!node.client().isReady()) {
                return false;
            }
            MembershipFaults.lead(context, node);
            context.sleepBetween(2_000, 3_000);
            return node.client().isReady() && context.cluster().leader() == node;
        });
    }

    private static String awaitStepDown(Node stale) {
        long start = System.nanoTime();
        Await.until(
                FaultContext.RECOVERY_TIMEOUT,
                "the end of the leadership of " + stale,
                () -> !stale.name().equals(stale.client().status().getLeader()));
        Duration overlap = Duration.ofNanos(System.nanoTime() - start);
        if (overlap.compareTo(MIN_OVERLAP) < 0) {
            throw new IneffectiveFaultException(stale.name() + " stepped down too early: the fault had no effect");
        }
        return "both led for " + overlap.toMillis() + " ms";
    }
}
