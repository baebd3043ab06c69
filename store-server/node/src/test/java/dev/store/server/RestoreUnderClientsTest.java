package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a client that keeps running while the cluster is restored to an older state at the same addresses. */
@Timeout(180)
@Tag("slow")
class RestoreUnderClientsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Map<String, String> settings = new HashMap<>(Map.of("cluster.name", "first"));
    private TestCluster cluster;
    private StoreClient app;
    private Path backup;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.start(directory.resolve("data"), 1, settings);
        backup = directory.resolve("backup.store");
        app = connect();
    }

    @AfterEach
    void stop() {
        app.close();
        cluster.close();
    }

    private StoreClient connect() {
        return StoreClient.builder()
                .endpoints(cluster.node(0).clientEndpoint())
                .timeout(LONG)
                .build();
    }

    private void save() {
        app.maintenance().snapshot(backup).join();
    }

    /** Replaces the running cluster with a new one that is restored from the backup. */
    @Test
    void aRestoreBeginsAboveTheRevisionOfALaterImport() throws Exception {
        save();
        restoreAs("above", "--above-revision=" + (1L << 50));

        app.kv().put("k", "new").join();
        assertThat(cluster.node(0).revision()).isGreaterThan(1L << 50);
    }

    private void restoreAs(String name, String... flags) throws IOException {
        Node node = cluster.node(0);
        node.stop();
        Path data = directory.resolve("data").resolve(node.name());
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        ExitCode code = new ServerMain(nowhere, nowhere, Map.of())
                .run(Stream.concat(
                                Stream.of(
                                        "snapshot",
                                        "restore",
                                        backup.toString(),
                                        "--cluster.name=" + name,
                                        "--node.name=" + node.name(),
                                        "--node.data=" + data),
                                Stream.of(flags))
                        .toList());
        assertThat(code).isEqualTo(ExitCode.OK);
        settings.put("cluster.name", name);
        cluster.restart(node);
        cluster.awaitReady();
    }

    @Test
    void watchesFailAsCompactedOrRestart() throws Exception {
        app.kv().put("k", "saved").join();
        save();
        for (int i = 0; i < 20; i++) {
            app.kv().put("lost" + i, "v").join();
        }
        Set<String> seen = ConcurrentHashMap.newKeySet();
        WatchListener plain = new Keys(seen, "plain");
        app.watch().prefix("").start(plain);
        app.watch().prefix("").resnapshotWhenCompacted().start(new Keys(seen, "lasting"));
        TestCluster.await("the beginning of the watches", () -> seen.containsAll(List.of("plain", "lasting")));
        app.kv().put("before", "v").join();
        TestCluster.await("the watches", () -> seen.containsAll(List.of("plain before", "lasting before")));

        restoreAs("second");
        app.kv().put("after", "v").join();

        TestCluster.await("what was written after the restore", () -> seen.contains("lasting after"));
        TestCluster.await("the end of the other watch", () -> seen.contains("plain closed COMPACTED"));
        assertThat(app.kv().serializable().get("after").join().entry()).isPresent();
    }

    @Test
    void subscribersRunWhatIsPublishedAfterEachRestore() throws Exception {
        publish("v: saved");
        save();
        Set<Long> numbers = new HashSet<>(Set.of(1L));
        try (LiveConfig live = app.config().follow().entry("shop/prices").open()) {
            for (String name : List.of("second", "third")) {
                assertThat(numbers.add(publish("v: lost with " + name))).isTrue();
                awaitText(live, "v: lost with " + name);

                restoreAs(name);
                awaitText(live, "v: saved");

                assertThat(numbers.add(publish("v: made in " + name))).isTrue();
                awaitText(live, "v: made in " + name);
            }
        }
    }

    @Test
    void subscribersSeeEntriesMissingFromTheBackupAsDeleted() throws Exception {
        publish("v: saved");
        save();
        try (LiveConfig live = app.config().follow().group("shop").open()) {
            publish("shop/later", "v: lost");
            TestCluster.await(
                    "the later entry", () -> live.version("shop/later").isPresent());

            restoreAs("second");

            TestCluster.await(
                    "its end",
                    () -> live.version("shop/later")
                            .filter(version -> !version.deleted())
                            .isEmpty());
            awaitText(live, "v: saved");
        }
    }

    @Test
    void versionsAreListedAndComparedAcrossRestores() throws Exception {
        publish("one");
        publish("saved");
        save();
        restoreAs("second");
        publish("after");

        List<ConfigVersion> history = app.config().history("shop/prices").join();
        assertThat(history).hasSize(3);
        assertThat(history.get(0).number()).isGreaterThan(3);
        assertThat(app.config().diff("shop/prices", 0, 0).join()).contains("-saved", "+after");
    }

    private long publish(String text) {
        return publish("shop/prices", text);
    }

    private long publish(String entry, String text) {
        return app.config()
                .publish(Draft.of(entry, text).as(ConfigFormat.YAML))
                .join()
                .first()
                .version();
    }

    private static void awaitText(LiveConfig live, String text) {
        TestCluster.await(
                text,
                () -> live.version("shop/prices")
                        .filter(version -> version.text().equals(text))
                        .isPresent());
    }

    @Test
    void instancesComeBackAndAreSeen() throws Exception {
        app.services()
                .register(Registration.of("pay", "a", "1")
                        .address("127.0.0.1")
                        .port("http", 81)
                        .ttl(Duration.ofSeconds(5)))
                .join();
        save();
        app.services()
                .register(Registration.of("pay", "b", "1")
                        .address("127.0.0.1")
                        .port("http", 82)
                        .ttl(Duration.ofSeconds(5)))
                .join();
        Set<Integer> sizes = ConcurrentHashMap.newKeySet();
        try (ServiceWatch _ = app.services()
                .watch("pay", update -> sizes.add(update.state().instances().size()))) {
            TestCluster.await("both instances", () -> sizes.contains(2));

            restoreAs("second");
            sizes.clear();

            // The backup contains one of the instances, with a lease that has since been revoked.
            TestCluster.await("both instances again", () -> sizes.contains(2));
        }
    }

    @Test
    void locksAreLostAndFencingTokensRiseAcrossRestores() throws Exception {
        LockSpec spec = LockSpec.exclusive("door").ttl(Duration.ofSeconds(12));
        // The lease that a client's locks share is older than the backup, so it would survive the restore.
        HeldLock shared = app.locks()
                .lock(LockSpec.exclusive("other").ttl(Duration.ofSeconds(12)))
                .join();
        save();
        long last = shared.token();
        for (String name : List.of("second", "third")) {
            HeldLock held = app.locks().lock(spec).get(LONG.toSeconds(), TimeUnit.SECONDS);
            assertThat(held.token()).isGreaterThan(last);
            last = held.token();

            restoreAs(name);

            assertThat(held.lost().get(LONG.toSeconds(), TimeUnit.SECONDS).code())
                    .isEqualTo(ErrorCode.LOCK_LOST);
        }
        assertThat(app.locks()
                        .lock(spec)
                        .get(LONG.toSeconds(), TimeUnit.SECONDS)
                        .token())
                .isGreaterThan(last);
    }

    /** A watch listener that records its name when the watch is created, and then the key of every event. */
    private record Keys(Set<String> seen, String name) implements WatchListener {
        @Override
        public void onCreated(long startRevision) {
            seen.add(name);
        }

        @Override
        public void onEvents(WatchEvents events) {
            events.events().forEach(event -> seen.add(name + " " + event.key().utf8()));
        }

        @Override
        public void onSnapshotEntries(List<dev.store.api.client.Entry> entries) {
            entries.forEach(entry -> seen.add(name + " " + entry.key().utf8()));
        }

        @Override
        public void onClosed(@Nullable StoreException cause) {
            seen.add(name + " closed " + (cause == null ? "" : cause.code()));
        }
    }
}
