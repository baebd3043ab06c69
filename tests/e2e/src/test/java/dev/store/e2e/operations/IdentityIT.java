package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.MembersRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.harness.Await;
import dev.store.harness.ClonedNodes;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Membership;
import dev.store.harness.Node;
import dev.store.harness.NodeClient;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests member identity when operators replace disks, copy data directories and change addresses. Either the correct
 * member responds, or none does.
 */
@Timeout(1_800)
class IdentityIT {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final int DATA_REFUSED = 5;
    private static final int UNAVAILABLE = 3;

    @TempDir
    Path directory;

    @Test
    void anOldDiskACopyAndNewAddressesAreEachRecognized() throws IOException {
        try (Cluster cluster = Cluster.start(3, Map.of())) {
            Node leader = cluster.leader();
            Node replaced = cluster.followers().get(0);
            Node third = cluster.followers().get(1);
            put(leader.client(), "before");

            Path oldDisk = replaceDisk(cluster, replaced);
            third.kill();
            Await.until(Await.TIMEOUT, "a put that the successor acknowledges", () -> put(leader.client(), "after"));
            leader.kill();
            replaced.kill();
            anOldDiskDoesNotRespondForItsSuccessor(replaced, oldDisk, third);

            leader.start();
            cluster.awaitReady(Await.TIMEOUT);
            assertThat(get(third.client())).isEqualTo("after");
            ofTwoCopiesOneIsTheMember(cluster, leader);
            othersAreFoundWhereTheyAre(cluster, List.of(third));
            othersAreFoundWhereTheyAre(cluster, cluster.nodes());
        }
    }

    /** Replaces a lost disk as docs/operations/cluster.md describes, with the new node first in the endpoint list. */
    private Path replaceDisk(Cluster cluster, Node node) throws IOException {
        node.kill();
        Path old = node.data().resolveSibling("old-disk");
        Files.move(node.data(), old);
        String endpoints = Stream.concat(Stream.of(node), cluster.live().stream())
                .map(Node::clientEndpoint)
                .collect(Collectors.joining(","));
        StoreCommand store = new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", endpoints));
        succeeds(store, "member", "remove", node.name());
        node.configureToJoin();
        node.start();
        succeeds(store, "member", "add", node.name(), "--client", node.clientEndpoint(), "--raft", node.raftEndpoint());
        succeeds(store, "member", "promote", node.name());
        assertThat(Membership.roleOf(cluster, node.name())).isEqualTo(MemberRole.MEMBER_ROLE_FOLLOWER);
        return old;
    }

    /** Runs a command, and retries it after a temporary error. */
    private static void succeeds(StoreCommand store, String... arguments) {
        Await.until(Await.TIMEOUT, String.join(" ", arguments), () -> {
            String[] patiently = Stream.concat(Stream.of(arguments), Stream.of("--timeout", "60s"))
                    .toArray(String[]::new);
            StoreCommand.Result result = store.run(patiently);
            assertThat(result.exitCode()).as(result.output()).isIn(0, UNAVAILABLE);
            return result.exitCode() == 0;
        });
    }

    /** The old disk and the third node would form a majority that lacks acknowledged writes. */
    private static void anOldDiskDoesNotRespondForItsSuccessor(Node replaced, Path oldDisk, Node third)
            throws IOException {
        Path successor = replaced.data().resolveSibling("successor");
        Files.move(replaced.data(), successor);
        Files.move(oldDisk, replaced.data());
        replaced.start();
        third.start();

        Await.until(
                Await.TIMEOUT,
                "the problem in the status",
                () -> third.client().status().getProblemsList().stream()
                        .anyMatch(problem ->
                                problem.contains("\"" + replaced.name() + "\" is not running at its address")));
        // On a busy machine, the deadline can pass before the member's error arrives.
        Await.until(
                Await.TIMEOUT,
                "the error that there is no leader",
                () -> assertThatThrownBy(() -> get(third.client()))
                        .message()
                        .containsAnyOf("no leader", "DEADLINE_EXCEEDED")
                        .actual()
                        .contains("no leader"));

        replaced.kill();
        Files.move(replaced.data(), oldDisk);
        Files.move(successor, replaced.data());
        replaced.start();
    }

    private static void ofTwoCopiesOneIsTheMember(Cluster cluster, Node original) {
        original.kill();
        try (ClonedNodes clones = cluster.copy(List.of(original))) {
            Node copy = clones.nodes().get(0);
            original.start();
            cluster.awaitReady(Await.TIMEOUT);
            isRefusedBeside(original, copy);

            original.kill();
            copy.start();
            Await.until(
                    Await.TIMEOUT,
                    "the copy to serve as the member",
                    () -> get(copy.client()).equals("after"));
            isRefusedBeside(copy, original);
        }
        original.start();
        cluster.awaitReady(Await.TIMEOUT);
    }

    private static void isRefusedBeside(Node running, Node other) {
        other.start();
        assertThat(other.awaitExit(Await.TIMEOUT)).isEqualTo(DATA_REFUSED);
        assertThat(other.logTail(5))
                .contains("member \"" + running.name() + "\" of this cluster is already running at "
                        + running.clientEndpoint());
    }

    private static void othersAreFoundWhereTheyAre(Cluster cluster, List<Node> moved) {
        moved.forEach(node -> node.terminate(Await.TIMEOUT));
        cluster.readdress(moved);
        moved.forEach(Node::start);

        cluster.awaitReady(Await.TIMEOUT);
        Set<String> places = cluster.nodes().stream().map(Node::clientEndpoint).collect(Collectors.toSet());
        for (Node node : cluster.nodes()) {
            Await.until(
                    Await.TIMEOUT,
                    "the new addresses of all members, as " + node + " reports them",
                    () ->
                            node
                                    .client()
                                    .cluster(CALL)
                                    .members(MembersRequest.getDefaultInstance())
                                    .getMembersList()
                                    .stream()
                                    .filter(Member::getReachable)
                                    .map(Member::getClientEndpoint)
                                    .collect(Collectors.toSet())
                                    .equals(places));
            Await.until(Await.TIMEOUT, "a put", () -> put(node.client(), "by " + node.name()));
            assertThat(get(node.client())).isEqualTo("by " + node.name());
        }
    }

    private static boolean put(NodeClient client, String value) {
        client.kv(CALL)
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(key()).setValue(ByteString.copyFromUtf8(value)))
                        .build());
        return true;
    }

    private static String get(NodeClient client) {
        return client.kv(CALL)
                .get(GetRequest.newBuilder().setKey(key()).build())
                .getEntry()
                .getValue()
                .toStringUtf8();
    }

    private static ByteString key() {
        return ByteString.copyFromUtf8("identity");
    }
}
