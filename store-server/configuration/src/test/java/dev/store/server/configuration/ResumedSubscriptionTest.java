package dev.store.server.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.Limits;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigChange;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.configuration.Release;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a subscriber of the Java client resumes after losing its member, or in a new process. */
@Timeout(180)
class ResumedSubscriptionTest {
    private TestCluster cluster;
    private StoreClient store;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.start(directory.resolve("data"), 1, Map.of());
        store = StoreClient.builder()
                .endpoints(cluster.node(0).clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterEach
    void stop() {
        store.close();
        cluster.close();
    }

    @Test
    void anEntryDeletedWhileOfflineIsRemovedFromTheCache() throws Exception {
        store.config().publish(Draft.of("g/kept", "1")).join();
        store.config().publish(Draft.of("g/gone", "1")).join();
        Path files = directory.resolve("files");
        followUntilBegun(files);
        assertThat(files.resolve("default/g")).isDirectoryContaining("glob:**/gone.config");

        store.config().delete("g/gone").join();
        followUntilBegun(files);

        assertThat(files.resolve("default/g"))
                .isDirectoryContaining("glob:**/kept.config")
                .isDirectoryNotContaining("glob:**/gone.config");
    }

    private void followUntilBegun(Path files) throws Exception {
        try (LiveConfig live = store.config().follow().cachedIn(files).open()) {
            assertThat(live.await(Duration.ofSeconds(30))).isTrue();
            assertThat(live.version("g/kept")).isPresent();
        }
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"10001, 3", "6500, 128"})
    void aSubscriberWithTooManyKnownVersionsGetsEachOnce(int entries, int groupCharacters) throws Exception {
        String big = "b".repeat(groupCharacters);
        String name = big + "/" + "e".repeat(Math.min(120, groupCharacters));
        for (int from = 0; from < entries; from += Limits.CONFIG_RELEASE_ENTRIES) {
            store.config()
                    .publish(Release.of(IntStream.range(from, Math.min(entries, from + Limits.CONFIG_RELEASE_ENTRIES))
                            .mapToObj(i -> Draft.of(name + i, "1"))
                            .toArray(Draft[]::new)))
                    .join();
        }
        Map<String, Integer> received = new ConcurrentHashMap<>();
        try (ConfigSubscriber follower =
                store.config().follow().group(big).start(change -> received.merge(line(change), 1, Integer::sum))) {
            follower.begun().get(60, TimeUnit.SECONDS);
            assertThat(received).hasSize(entries);

            cluster.node(0).stop();
            cluster.restart(cluster.node(0));
            cluster.awaitReady();
            store.config().publish(Draft.of(name + 7, "2")).join();
            store.config().delete(name + 8).join();

            TestCluster.await(
                    "the changes",
                    () -> received.containsKey(name + "7 2") && received.containsKey(name + "8 deleted"));
            assertThat(received).hasSize(entries + 2).values().containsOnly(1);
        }
    }

    private static String line(ConfigChange change) {
        return change.name() + " "
                + (change.version().deleted() ? "deleted" : change.version().text());
    }
}
