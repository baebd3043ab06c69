package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.NamespaceNetwork;
import dev.store.harness.Node;

/** Faults that block one port of one node, which still looks healthy on its other port. */
final class BlockedPortFaults {
    private BlockedPortFaults() {}

    static String leaderClientPort(FaultContext context) {
        return block(context, context.cluster().leader(), NamespaceNetwork.CLIENT_PORT);
    }

    static String leaderRaftPort(FaultContext context) {
        return block(context, context.cluster().leader(), NamespaceNetwork.RAFT_PORT);
    }

    static String followerPort(FaultContext context) {
        int port = context.random().nextBoolean() ? NamespaceNetwork.CLIENT_PORT : NamespaceNetwork.RAFT_PORT;
        return block(context, context.anyFollower(), port);
    }

    private static String block(FaultContext context, Node victim, int port) {
        NamespaceNetwork network = PartitionFaults.network(context);
        long before = network.dropped(victim);
        try {
            context.times().during(() -> network.block(victim, port));
            Await.sleep(FaultContext.LASTING);
            return (network.dropped(victim) - before) + " packets to port " + port + " of " + victim.name()
                    + " dropped";
        } finally {
            network.heal();
        }
    }
}
