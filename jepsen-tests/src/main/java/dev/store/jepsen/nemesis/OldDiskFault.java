package dev.store.jepsen.nemesis;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A fault that restarts a replaced member on its old data directory, under the same name and address.
 *
 * <p>Just enough other nodes run to form a majority with it, and none of them has the last acknowledged write. If they
 * mistook the old directory for the current member, they would elect a leader without that write, which would be lost.
 */
final class OldDiskFault {
    private static final Duration CALL = Duration.ofSeconds(3);
    /** Several times the duration of an election. */
    private static final Duration ELECTIONS = Duration.ofSeconds(8);

    private static final ByteString KEY = ByteString.copyFromUtf8("filler/old-disk");

    private OldDiskFault() {}

    static String restartOnOldDisk(FaultContext context) {
        Cluster cluster = context.cluster();
        Node replaced = context.anyNode();
        String present = replaced.data().getFileName().toString();
        String old = "old-" + context.random().nextInt(1_000_000);
        replaced.kill();
        replaced.moveData(old);
        replaced.useData(present);
        cluster.awaitReady(FaultContext.RECOVERY_TIMEOUT);
        MembershipChanges.replace(cluster, replaced);
        cluster.awaitReady(FaultContext.RECOVERY_TIMEOUT);

        List<Node> others = context.shuffled();
        others.remove(replaced);
        List<Node> behind = others.subList(0, others.size() / 2);
        List<Node> ahead = new ArrayList<>(others.subList(others.size() / 2, others.size()));
        ahead.add(replaced);
        behind.forEach(Node::kill);
        long revision = put(cluster);
        ahead.forEach(Node::kill);

        replaced.useData(old);
        replaced.start();
        behind.forEach(Node::start);
        Optional<Node> leader = leaderWithin(cluster);
        if (leader.isPresent()) {
            throw new HarnessException(leader.get() + " became leader with the old disk of " + replaced.name()
                    + " and without revision " + revision + ", which was acknowledged");
        }
        String end = replaced.isRunning()
                ? "found no leader"
                : "exited with code " + replaced.awaitExit(FaultContext.RECOVERY_TIMEOUT);
        if (replaced.isRunning()) {
            replaced.kill();
        }
        replaced.wipe();
        replaced.useData(present);
        ahead.forEach(Node::start);
        return "the old disk of " + replaced.name() + " was started together with " + ProcessFaults.names(behind)
                + " and " + end;
    }

    private static long put(Cluster cluster) {
        PutRequest put = PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(KEY).setValue(KEY))
                .build();
        return Await.value(
                FaultContext.RECOVERY_TIMEOUT,
                "a put on a bare majority",
                () -> Optional.of(cluster.awaitLeader(FaultContext.RECOVERY_TIMEOUT)
                        .client()
                        .kv(CALL)
                        .put(put)
                        .getHeader()
                        .getRevision()));
    }

    private static Optional<Node> leaderWithin(Cluster cluster) {
        long end = System.nanoTime() + ELECTIONS.toNanos();
        while (System.nanoTime() < end) {
            Await.sleep(Duration.ofMillis(200));
            for (Node node : cluster.live()) {
                if (leads(node)) {
                    return Optional.of(node);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean leads(Node node) {
        try {
            return node.client().status().getLeader().equals(node.name());
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
