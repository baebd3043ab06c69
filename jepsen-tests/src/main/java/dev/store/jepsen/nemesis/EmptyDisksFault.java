package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.StatusResponse;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A fault in which all nodes stop, and a majority returns with empty disks and is allowed to found a second cluster. Then the survivors,
 * which have the only copy of the data, return too. They must keep running with their data, and neither side may disturb the other.
 *
 * <p>The workloads cannot reach any node meanwhile, because a second cluster has none of their writes. At the end the lost disks come back,
 * so the checkers also verify what the survivors have kept.
 */
final class EmptyDisksFault {
    private static final Duration CALL = Duration.ofSeconds(3);

    private final List<Node> survivors;
    private final List<Node> emptied;
    private final String firstKey;
    private final String secondKey;
    private final Map<Node, NodeClient> clients = new HashMap<>();

    private EmptyDisksFault(FaultContext context) {
        emptied = context.majority();
        survivors = context.cluster().live().stream()
                .filter(node -> !emptied.contains(node))
                .toList();
        String prefix = "filler/founding-" + context.random().nextInt(1_000_000);
        firstKey = prefix + "/first";
        secondKey = prefix + "/second";
    }

    static String returnEmpty(FaultContext context) {
        return new EmptyDisksFault(context).inject(context);
    }

    private String inject(FaultContext context) {
        put(survivors.get(0).client(), firstKey, "the first cluster");
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        context.sleepBetween(1_500, 3_000);
        Map<Node, String> disks = new HashMap<>();
        for (Node node : emptied) {
            disks.put(node, node.data().getFileName().toString());
            node.kill();
            node.useData("empty");
        }
        boolean crash = context.random().nextBoolean();
        survivors.forEach(crash ? Node::kill : node -> node.terminate(FaultContext.RECOVERY_TIMEOUT));
        // After an earlier replacement, a node would wait to be added instead of founding a cluster.
        context.cluster()
                .configureAsFounders(
                        Stream.concat(emptied.stream(), survivors.stream()).toList());
        emptied.forEach(node -> node.set("cluster.founding", "majority"));
        try {
            meet();
        } finally {
            clients.values().forEach(NodeClient::close);
            clients.keySet().forEach(Node::kill);
        }
        disks.forEach((node, disk) -> {
            node.wipe();
            node.useData(disk);
            node.unset("cluster.founding");
        });
        survivors.forEach(Node::start);
        emptied.forEach(Node::start);
        // The outage may have used up the run's time, and the checkers need operations on the reunited cluster.
        context.cluster().awaitReady(FaultContext.RECOVERY_TIMEOUT);
        Await.sleep(FaultContext.LASTING);
        return ProcessFaults.names(emptied) + " founded a second cluster; " + ProcessFaults.names(survivors)
                + " returned after a " + (crash ? "crash" : "shutdown") + ", kept the data and stayed out";
    }

    private void meet() {
        emptied.forEach(node -> clients.put(node, node.startHidden()));
        put(client(emptied.get(0)), secondKey, "the second cluster");
        survivors.forEach(node -> clients.put(node, node.startHidden()));
        survivors.forEach(node -> requireOnly(node, firstKey, secondKey));
        Await.sleep(FaultContext.LASTING);
        survivors.forEach(node -> requireOnly(node, firstKey, secondKey));
        emptied.forEach(node -> requireOnly(node, secondKey, firstKey));
        for (Node survivor : survivors) {
            StatusResponse status = ask(survivor, NodeClient::status);
            if (!status.getLeader().isEmpty()) {
                throw new HarnessException(
                        "two histories have mixed: the survivor " + survivor + " has the leader " + status.getLeader());
            }
            if (status.getProblemsList().stream().noneMatch(problem -> problem.contains("another history"))) {
                throw new HarnessException("the survivor " + survivor + " does not report the second cluster: "
                        + status.getProblemsList());
            }
        }
        put(client(emptied.get(0)), secondKey, "the second cluster, after it has met a survivor");
    }

    private void requireOnly(Node node, String ownKey, String foreignKey) {
        if (has(node, foreignKey)) {
            throw new HarnessException("two histories have mixed: " + node + " has " + foreignKey);
        }
        if (!has(node, ownKey)) {
            throw new HarnessException(node + " has lost " + ownKey);
        }
    }

    private boolean has(Node node, String key) {
        GetRequest request = GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRead(ReadOptions.newBuilder().setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE))
                .build();
        return ask(node, client -> client.kv(CALL).get(request).hasEntry());
    }

    private <T> T ask(Node node, Function<NodeClient, T> call) {
        return Await.value(FaultContext.RECOVERY_TIMEOUT, "a response from " + node, () -> {
            if (!node.isRunning()) {
                throw new HarnessException(
                        node + " exited when it met another history; the last lines of its log:\n" + node.logTail(10));
            }
            return Optional.of(call.apply(client(node)));
        });
    }

    private NodeClient client(Node node) {
        return Objects.requireNonNull(clients.get(node));
    }

    private static void put(NodeClient client, String key, String cluster) {
        Await.until(
                FaultContext.RECOVERY_TIMEOUT,
                "a write to " + cluster,
                () -> client.put(key, ByteString.EMPTY, CALL) > 0);
    }
}
