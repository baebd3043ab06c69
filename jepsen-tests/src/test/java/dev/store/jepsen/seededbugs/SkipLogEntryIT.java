package dev.store.jepsen.seededbugs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.MemberHashes;
import dev.store.harness.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's steps for "Crash loop on a bad log entry", with nodes that are patched to crash on one key. */
@Timeout(1_800)
class SkipLogEntryIT {
    private static final int FATAL = 70;
    private static final Pattern NAMED = Pattern.compile("applying log entry (\\d+@\\d+) again");
    private static final String COMMANDS =
            "List<Command> commands = guard.begin(position, batch) ? batch.getCommandsList() : List.of();";
    private static final Edit POISON = new Edit(
            "store-raft/src/main/java/dev/store/raft/keyspace/apply/StoredKeyspace.java", COMMANDS, COMMANDS + """

                    if (commands.toString().contains("poison")) {
                        throw new IllegalStateException("a seeded defect");
                    }""");

    @TempDir
    Path directory;

    @Test
    void anEntryThatCrashesEveryMemberIsNamedAndSkipped() {
        List<Path> patches = List.of(Patch.compile(List.of(POISON), directory));
        try (Cluster cluster = Cluster.start(new ClusterSpec(3, Map.of(), false, false, false, false, patches, null))) {
            try (StoreClient client = connect(cluster)) {
                client.kv().put("before", "v").join();
                var _ = client.kv().put("poison", "v");
                Node first = Await.value(
                        Await.TIMEOUT,
                        "the exit of a member",
                        () -> cluster.nodes().stream()
                                .filter(node -> !node.isRunning())
                                .findFirst());
                assertThat(first.awaitExit(Await.TIMEOUT)).isEqualTo(FATAL);
            }

            String entry = nameOfTheEntry(cluster);
            for (Node node : cluster.nodes()) {
                if (node.isRunning()) {
                    node.kill();
                }
                node.set("raft.step-over", entry);
            }
            cluster.nodes().forEach(Node::start);
            cluster.awaitReady(Await.TIMEOUT);

            try (StoreClient client = connect(cluster)) {
                assertThat(client.kv().get("before").join().entry()).isPresent();
                assertThat(client.kv().get("poison").join().entry()).isEmpty();
                client.kv().put("after", "v").join();
            }
            MemberHashes.requireEqual(cluster, Await.TIMEOUT);
            assertThat(cluster.nodes())
                    .allSatisfy(node ->
                            assertThat(node.logTail(Integer.MAX_VALUE)).contains("log entry " + entry + " is skipped"));
        }
    }

    /** Restarts crashed nodes, as a supervisor does, until a member logs the position of the bad entry. */
    private static String nameOfTheEntry(Cluster cluster) {
        return Await.value(Await.TIMEOUT.multipliedBy(2), "a member that names the entry", () -> {
            for (Node node : cluster.nodes()) {
                Matcher named = NAMED.matcher(node.logTail(Integer.MAX_VALUE));
                if (named.find()) {
                    return Optional.of(named.group(1));
                }
                if (!node.isRunning()) {
                    node.start();
                }
            }
            return Optional.empty();
        });
    }

    private static StoreClient connect(Cluster cluster) {
        return StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofMinutes(1))
                .build();
    }
}
