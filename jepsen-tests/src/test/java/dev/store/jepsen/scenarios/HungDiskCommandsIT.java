package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.ClusterSpec;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the commands of the quick start on a cluster with default settings, while every sync of the leader blocks. */
@Timeout(1_800)
class HungDiskCommandsIT {
    @Test
    void putGetAndWatchWorkAndTheStatusNamesTheDisk() {
        try (Cluster cluster =
                Cluster.start(new ClusterSpec(3, Map.of(), false, false, true, false, List.of(), null))) {
            Node hung = cluster.leader();
            // Commands try the leader first, so they must move to another member.
            String endpoints = Stream.concat(Stream.of(hung), cluster.nodes().stream())
                    .distinct()
                    .map(Node::clientEndpoint)
                    .collect(Collectors.joining(","));
            StoreCommand store =
                    new StoreCommand(Distribution.find(), cluster.directory(), Map.of("STORE_ENDPOINTS", endpoints));
            succeed(store, "put", "greeting", "before");
            File events = store.newOutput();
            Process watch = store.start(events, "watch", "greeting", "--rev", "1");
            try {
                awaitEvent(events, "before");

                hung.shim().hangSyncs();

                succeed(store, "put", "greeting", "meanwhile");
                assertThat(succeed(store, "get", "greeting")).contains("meanwhile");
                succeed(store, "put", "greeting", "afterwards");
                awaitEvent(events, "afterwards");
                assertThat(events).content().containsOnlyOnce("meanwhile");
                Await.until(
                        Await.TIMEOUT,
                        "a note about the disk of " + hung,
                        () -> store.run("status")
                                .output()
                                .lines()
                                .anyMatch(line -> line.contains(hung.clientEndpoint()) && line.contains("disk:")));
                assertThat(cluster.leader()).isNotSameAs(hung);
            } finally {
                watch.destroyForcibly();
            }
        }
    }

    private static void awaitEvent(File events, String value) {
        Await.until(
                Await.TIMEOUT,
                "the event with " + value,
                () -> contentOf(events).contains(value));
    }

    private static String succeed(StoreCommand store, String... arguments) {
        StoreCommand.Result result = store.run(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
