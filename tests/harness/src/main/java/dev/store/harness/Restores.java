package dev.store.harness;

import java.nio.file.Path;

/** The manual's steps for restoring a cluster from a backup, at the same addresses. */
public final class Restores {
    private Restores() {}

    /** Kills all nodes, deletes their data, and makes them a new cluster with the content of the backup. */
    public static void restoreAll(Cluster cluster, StoreCommand store, Path backup) {
        cluster.nodes().forEach(Node::kill);
        restoreFirst(cluster, store, backup);
        for (Node node : cluster.nodes().subList(1, cluster.nodes().size())) {
            node.start();
            Membership.addLearner(cluster, node);
            Membership.promote(cluster, node);
        }
        cluster.awaitReady(Await.TIMEOUT);
    }

    /** Deletes the data of the stopped nodes, and starts the first one from the backup. */
    public static void restoreFirst(Cluster cluster, StoreCommand store, Path backup) {
        for (Node node : cluster.nodes()) {
            node.wipe();
            node.configureToJoin();
            node.set("cluster.name", "restored");
        }
        Node first = cluster.node("n1");
        first.set("cluster.join", "false");
        first.set("cluster.founding", "never");
        StoreCommand.Result result = store.run(
                "snapshot",
                "restore",
                backup.toString(),
                "--cluster.name=restored",
                "--node.name=n1",
                "--node.data=" + first.data());
        if (result.exitCode() != 0) {
            throw new HarnessException("store snapshot restore: " + result.output());
        }
        first.start();
        cluster.awaitReady(Await.TIMEOUT);
    }
}
