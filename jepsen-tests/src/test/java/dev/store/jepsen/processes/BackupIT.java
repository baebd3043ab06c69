package dev.store.jepsen.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Cluster;
import dev.store.jepsen.cluster.Distribution;
import dev.store.jepsen.cluster.MemberHashes;
import dev.store.jepsen.cluster.Node;
import dev.store.jepsen.cluster.StoreCommand;
import dev.store.jepsen.history.HistoryRecorder;
import dev.store.jepsen.workload.KvProcess;
import dev.store.jepsen.workload.LeaseProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a three-node cluster with the CLI, and restores it as a new three-node cluster. */
@ExtendWith(SharedCluster.class)
@Timeout(1_800)
class BackupIT {
    private static final Duration CALL = Duration.ofMinutes(1);
    private static final int LEASE_MS = 3_600_000;

    private final KvProcess process = new KvProcess(SharedCluster.newRecorder(), CALL);

    @TempDir
    Path directory;

    @Test
    void aBackupIsRestoredCompletelyAsANewThreeNodeCluster(Cluster cluster) {
        for (int i = 0; i < 50; i++) {
            process.writeUntilAcknowledged(cluster.leader(), "backup/" + i % 20, "value " + i);
        }
        LeaseProcess owner = new LeaseProcess(new HistoryRecorder(), "backup/leased");
        owner.grant(cluster.leader(), LEASE_MS);
        long revision = ThreeProcessesIT.revision(cluster);
        Path file = directory.resolve("backup.store");
        StoreCommand store =
                new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", cluster.endpoints()));

        run(store, "snapshot", "save", file.toString());
        try (Cluster restored = Cluster.create(0, Map.of("cluster.name", "restored"))) {
            Node first = restored.newJoiner("r1");
            first.set("cluster.join", "false");
            run(
                    store,
                    "snapshot",
                    "restore",
                    file.toString(),
                    "--cluster.name=restored",
                    "--node.name=r1",
                    "--node.data=" + first.data());
            first.start();
            restored.awaitReady(Await.TIMEOUT);
            for (String name : List.of("r2", "r3")) {
                grow(restored, first, restored.newJoiner(name));
            }
            restored.awaitReady(Await.TIMEOUT);

            for (Node node : restored.nodes()) {
                for (int i = 0; i < 20; i++) {
                    assertThat(value(node, "backup/" + i))
                            .as("at " + node)
                            .isEqualTo("value " + (i < 10 ? 40 + i : 20 + i));
                }
                assertThat(owner.isThere(node)).isTrue();
                assertThat(owner.remainingMs(node)).isBetween(1L, (long) LEASE_MS);
            }
            MemberHashes.requireEqual(restored, Await.TIMEOUT);
            long next = process.writeUntilAcknowledged(first, "backup/new", "1");
            assertThat(next).as("revisions must not repeat after a restore").isGreaterThan(revision + 1);
        }
    }

    private static String value(Node node, String key) {
        GetRequest request = GetRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRead(ReadOptions.newBuilder().setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE))
                .build();
        return node.client().kv(CALL).get(request).getEntry().getValue().toStringUtf8();
    }

    /** Starts a joining node, adds it as a learner and promotes it to a voter. */
    static void grow(Cluster cluster, Node viaNode, Node node) {
        node.start();
        Await.until(Await.TIMEOUT, node + " to become a learner", () -> {
            if (!isMember(viaNode, node.name())) {
                cluster.addLearner(viaNode, node);
            }
            return true;
        });
        Await.until(Await.TIMEOUT, node + " to become a voter", () -> {
            cluster.promote(node);
            return true;
        });
    }

    private static boolean isMember(Node viaNode, String name) {
        return viaNode.client().cluster(CALL).members(MembersRequest.getDefaultInstance()).getMembersList().stream()
                .map(Member::getName)
                .anyMatch(name::equals);
    }

    static void run(StoreCommand store, String... arguments) {
        StoreCommand.Result result = store.run(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
