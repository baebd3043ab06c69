package dev.store.jepsen.nemesis;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import dev.store.jepsen.checker.Restores;
import java.nio.file.Path;
import java.util.List;

/**
 * A fault that simulates disaster recovery. It saves a snapshot, lets the cluster run briefly, deletes all data, and
 * restores the cluster at its old addresses with the {@code store} command. The clients keep running throughout.
 */
final class RestoreFault {
    private RestoreFault() {}

    static String restore(FaultContext context) {
        Cluster cluster = context.cluster();
        List<Node> nodes = context.shuffled();
        String name = "restored-" + context.random().nextInt(1_000_000);
        Path file = cluster.directory().resolve(name + ".store");
        StoreCommand store = cluster.command(cluster.directory());
        context.times().mark(Restores.SAVING);
        run(store, "snapshot", "save", file.toString());
        context.sleepBetween(500, 2_500);
        long before = cluster.leader().client().status().getHeader().getRevision();

        nodes.forEach(Node::kill);
        for (Node node : nodes) {
            node.wipe();
            node.configureToJoin();
            node.set("cluster.name", name);
        }
        Node first = nodes.get(0);
        first.set("cluster.join", "false");
        first.set("cluster.founding", "never");
        run(
                store,
                "snapshot",
                "restore",
                file.toString(),
                "--cluster.name=" + name,
                "--node.name=" + first.name(),
                "--node.data=" + first.data());
        context.times().mark(Restores.RESTORED);
        start(first);
        long now = cluster.awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                .client()
                .status()
                .getHeader()
                .getRevision();
        for (Node node : nodes.subList(1, nodes.size())) {
            start(node);
            MembershipChanges.join(cluster, node);
        }
        return "restored as " + name + " at revision " + now + "; the old cluster had reached " + before
                + " before it was lost";
    }

    /** Waits for the process, so that a slow start on a busy machine does not count as a failed recovery. */
    private static void start(Node node) {
        node.start();
        Await.until(Await.TIMEOUT, "the start of " + node, () -> {
            node.requireRunning();
            return FaultContext.responds(node);
        });
    }

    private static void run(StoreCommand store, String... arguments) {
        StoreCommand.Result result = store.run(arguments);
        if (result.exitCode() != 0) {
            throw new HarnessException("store " + String.join(" ", arguments) + " exited with code " + result.exitCode()
                    + " (expected: 0): " + result.output());
        }
    }
}
