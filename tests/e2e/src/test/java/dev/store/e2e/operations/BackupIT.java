package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.Member;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.MemberHashes;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.harness.StoreCommand;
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

    @TempDir
    Path directory;

    @Test
    void aBackupIsRestoredCompletelyAsANewThreeNodeCluster(Cluster cluster) {
        for (int i = 0; i < 50; i++) {
            cluster.leader().client().putUntilAcknowledged("backup/" + i % 20, "value " + i);
        }
        long lease = putWithLease(cluster.leader(), "backup/leased");
        long revision = cluster.revision();
        Path file = directory.resolve("backup.store");
        StoreCommand store =
                new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", cluster.endpoints()));

        run(store, "snapshot", "save", file.toString());
        try (Cluster restored = Cluster.create(0, Map.of("cluster.name", "restored"))) {
            Node first = restored.newJoiner("r1");
            first.set("cluster.join", "false");
            first.set("cluster.founding", "never");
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
                assertThat(value(node, "backup/leased")).isEqualTo("leased");
                assertThat(remainingMs(node, lease)).isBetween(1L, (long) LEASE_MS);
            }
            MemberHashes.requireEqual(restored, Await.TIMEOUT);
            long next = first.client().putUntilAcknowledged("backup/new", "1");
            assertThat(next).as("revisions must not repeat after a restore").isGreaterThan(revision + 1);
        }
    }

    private static String value(Node node, String key) {
        return node.client()
                .get(key, ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .getEntry()
                .getValue()
                .toStringUtf8();
    }

    private static long putWithLease(Node node, String key) {
        long lease = node.client()
                .lease(CALL)
                .grant(LeaseGrantRequest.newBuilder().setTtlMs(LEASE_MS).build())
                .getLeaseId();
        Put.Builder put = Put.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("leased"))
                .setLeaseId(lease);
        var _ = node.client().kv(CALL).put(PutRequest.newBuilder().setPut(put).build());
        return lease;
    }

    private static long remainingMs(Node node, long lease) {
        return node.client()
                .lease(CALL)
                .timeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setLeaseId(lease).build())
                .getRemainingMs();
    }

    /** Starts a joining node, adds it as a learner and promotes it to a voter. */
    private static void grow(Cluster cluster, Node viaNode, Node node) {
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
