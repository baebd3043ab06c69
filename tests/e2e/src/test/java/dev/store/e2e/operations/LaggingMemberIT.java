package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.FaultProxy;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code store render} and {@code store exec} do not start with the old values of a member that is without a majority. */
@Timeout(300)
class LaggingMemberIT {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String ENTRY = "bin/store render --entry app/main.yaml --to entry --once";
    private static final String KEY = "bin/store render key.ftl --to key --once";
    private static final String EXEC = "bin/store exec --entry app/main.yaml";

    @TempDir
    Path directory;

    @Test
    void aStartNeverReturnsToOlderValues() throws IOException {
        Files.writeString(directory.resolve("key.ftl"), "${key(\"mode\")}");
        try (Cluster cluster = Cluster.start(3, Map.of())) {
            StoreCommand store = cluster.command(directory);
            Node lagging = cluster.followers().get(0);
            write(store, "old");
            cluster.awaitRevision(lagging, cluster.revision(), WAIT);
            lagging.kill();
            write(store, "new");
            succeed(store, ENTRY + " && " + KEY + " && " + EXEC + " --cache-dir cache -- true");
            List<Node> others = cluster.live();
            others.forEach(Node::kill);
            lagging.start();
            assertThat(succeed(store, "until bin/store get mode --serializable; do :; done"))
                    .endsWith("old\n");

            for (String command :
                    List.of(ENTRY + " --timeout 3s", KEY + " --timeout 3s", EXEC + " --timeout 3s -- true")) {
                assertThat(store.shell(command).exitCode()).as(command).isEqualTo(3);
            }
            assertThat(directory.resolve("entry")).hasContent("mode: new");
            assertThat(directory.resolve("key")).hasContent("new");
            assertThat(succeed(store, EXEC + " --timeout 3s --cache-dir cache -- printenv MODE")
                            .lines())
                    .contains("new");
        }
    }

    /** The subscriptions start on the member that is cut off, but the majority can answer reads. */
    @Test
    void aStartWaitsForTheValuesOfTheMajority() throws IOException {
        Files.writeString(directory.resolve("key.ftl"), "${key(\"mode\")}");
        try (Cluster cluster =
                Cluster.start(new ClusterSpec(3, Map.of(), false, false, false, true, List.of(), null))) {
            StoreCommand store = cluster.command(directory);
            Node lagging = cluster.followers().get(0);
            write(store, "old");
            cluster.awaitRevision(lagging, cluster.revision(), WAIT);
            lagging.kill();
            write(store, "new");
            lagging.proxies().forEach(FaultProxy::refuse);
            lagging.start();
            String alone = "STORE_ENDPOINTS=" + lagging.clientEndpoint();
            assertThat(succeed(store, "until " + alone + " bin/store get mode --serializable; do :; done"))
                    .endsWith("old\n");

            // With this timeout, a read tries the next member before the subscription does. Only exit code 3 is
            // repeated.
            String script = "export " + alone + "," + cluster.leader().clientEndpoint() + " STORE_TIMEOUT=4s\n"
                    + "retry() { until \"$@\"; do [ $? = 3 ] || return; done; }\n"
                    + "retry " + ENTRY + " & retry " + KEY + " & retry " + EXEC + " -- printenv MODE > variable; wait";
            succeed(store, script);

            assertThat(List.of("entry", "key", "variable"))
                    .map(name -> contentOf(directory.resolve(name).toFile()).strip())
                    .containsExactly("mode: new", "new", "new");
        }
    }

    private static void write(StoreCommand store, String value) {
        succeed(store, "bin/store config publish app/main.yaml 'mode: " + value + "' && bin/store put mode " + value);
    }

    private static String succeed(StoreCommand store, String line) {
        StoreCommand.Result result = store.shell(line, WAIT);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
