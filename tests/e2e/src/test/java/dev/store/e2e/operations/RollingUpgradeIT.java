package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.EntryStream;
import dev.store.api.client.Keys;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.HeartbeatOutcome;
import dev.store.api.v1.HeartbeatRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.TransferLeadershipRequest;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.MemberHashes;
import dev.store.harness.Node;
import dev.store.harness.PeerProcess;
import dev.store.harness.UpgradeLoadProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the previous release on Java 17 beside this build on the tests' Java, under load from the clients of both. No call may fail, and no
 * member may stop.
 */
@Timeout(1_800)
@Tag("essential")
class RollingUpgradeIT {
    private static final String HOLD = "cluster.max-feature-level";
    private static final int OLD_LEVEL = 10;
    private static final int PREVIOUS_JAVA = 17;
    private static final Pattern FAILURE = Pattern.compile("FATAL|status=INTERNAL|damaged|cannot open the state");

    private final Path previous = PeerProcess.directory("store-release").resolve("lib");
    private final Path current = Distribution.find().lib();
    private final int previousLevel = newestFeatureLevel(previous);
    private final int currentLevel = newestFeatureLevel(current);

    /** Frequent snapshots make each version start from a snapshot that the other has written. */
    private final Cluster cluster = Cluster.create(3, Map.of("snapshot.interval", "3s"));

    @AfterEach
    void stopTheCluster() {
        cluster.saveLogs(Path.of("target", "rolling-upgrade"));
        cluster.close();
    }

    @Test
    void aClusterFromTheInstallGuideIsUpgradedWithAHoldAndRolledBackAndUpgradedForGood() throws Exception {
        try (GuideInstallation installation = new GuideInstallation(cluster)) {
            cluster.nodes().forEach(node -> node.useJars(previous));
            cluster.nodes().forEach(Node::start);
            awaitReady();
            cluster.nodes().forEach(node -> requireJava(node, previous));
            installation.secure();

            upgradeUnderLoad(installation.applicationEnvironment());

            installation.verify();
            MemberHashes.requireEqual(cluster, Await.TIMEOUT);
            awaitReady();
            requireCleanLogs();
        }
    }

    private void upgradeUnderLoad(Map<String, String> application) throws IOException {
        try (UpgradeLoadProcess load = new UpgradeLoadProcess(cluster.directory(), application);
                StoreClient client = StoreClient.builder()
                        .environment(application)
                        .login(GuideInstallation.ADMINISTRATOR, GuideInstallation.PASSWORD)
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            Writers writers = new Writers(client, "upgrade/");
            writers.start();
            try {
                upgrade(load);
            } finally {
                writers.stop();
            }
            load.finish();

            assertThat(writers.failures).isEmpty();
            Set<String> lost = new TreeSet<>(writers.acknowledged);
            try (EntryStream entries = client.kv().stream(Keys.prefix("upgrade/"))) {
                entries.forEach(entry -> lost.remove(entry.key().utf8()));
            }
            assertThat(lost).isEmpty();
        }
    }

    @Test
    void aMemberOfThePreviousReleaseInstallsASnapshotOfThisBuild() {
        Node old = cluster.node("n1");
        List<Node> upgraded = List.of(cluster.node("n2"), cluster.node("n3"));
        old.useJars(previous);
        for (Node node : upgraded) {
            node.set(HOLD, Integer.toString(previousLevel));
            node.set("snapshot.keep-log-entries", "0");
        }
        cluster.nodes().forEach(Node::start);
        awaitReady();
        awaitLevel(previousLevel);
        assertThat(old.terminate(Await.TIMEOUT)).isZero();

        long missedFrom = upgraded.stream()
                        .mapToLong(node -> node.client().status().getLog().getLastIndex())
                        .max()
                        .orElseThrow()
                + 1;

        // Only whole segments are purged, and each term starts a new one.
        for (Node leader : List.of(upgraded.get(0), upgraded.get(1), upgraded.get(0))) {
            lead(leader, upgraded);
            store("put missed " + leader.name() + " --endpoints " + leader.clientEndpoint());
        }
        // A leader keeps the log for a follower until that has been silent for a while, and then purges it with the
        // next snapshot.
        await(upgraded, "the purge of the missed entries", () -> {
            store("put filler x --endpoints " + upgraded.get(0).clientEndpoint());
            return upgraded.stream()
                    .allMatch(node -> node.client().status().getLog().getFirstIndex() > missedFrom);
        });
        old.start();
        awaitReady();

        MemberHashes.requireEqual(cluster, Await.TIMEOUT);
        assertThat(old.logTail(Integer.MAX_VALUE)).containsPattern("snapshot at index \\d+ installed");
        assertThat(store("get missed --serializable --endpoints " + old.clientEndpoint()))
                .contains("n2");
        requireCleanLogs();
    }

    @Test
    void aMemberUnderALeaderThatHoldsAnOldLevelSaysSoAndTakesNoWrite() {
        startPreviousAtOldLevel();
        Node upgraded = cluster.followers().get(0);
        assertThat(upgraded.terminate(Await.TIMEOUT)).isZero();
        upgraded.useJars(current);
        upgraded.start();
        assertThat(upgraded.awaitExit(Await.TIMEOUT)).isEqualTo(2);
        assertThat(upgraded.logTail(10)).contains(HOLD, "end a lower hold on 0.4.0");

        upgraded.unset(HOLD);
        upgraded.start();

        String reason = "feature level: " + OLD_LEVEL + " (expected: at least 14)";
        await("the reason", () -> store("status").contains(reason));
        assertThat(upgraded.client().isReady()).isFalse();
        assertThat(cluster.command(cluster.directory())
                        .run("put", "k", "v", "--timeout", "5s", "--endpoints", upgraded.clientEndpoint())
                        .exitCode())
                .isNotZero();
        assertThat(store("get k --endpoints " + cluster.leader().clientEndpoint()))
                .contains("not found");
    }

    /** Version 0.4.0 raises the level of a new cluster only with a write, which no client makes here. */
    @Test
    void aMemberBecomesReadyUnderThePreviousReleaseInAClusterWithoutWrites() {
        Node added = cluster.node("n3");
        List<Node> old = List.of(cluster.node("n1"), cluster.node("n2"));
        cluster.nodes().forEach(node -> node.set("cluster.founding", "majority"));
        old.forEach(node -> node.useJars(previous));
        old.forEach(Node::start);
        await(
                old,
                "two ready members",
                () -> old.stream().allMatch(node -> node.client().isReady()));
        assertThat(old.get(0).client().status().getFeatureLevel().getCurrent()).isOne();

        added.start();

        awaitReady();
        store("put first write --endpoints " + added.clientEndpoint());
        assertThat(added.client().status().getFeatureLevel().getCurrent()).isEqualTo(previousLevel);
    }

    /** The members are killed, so the new version must apply entries of the old level before its own. */
    @Test
    void aClusterAtAnOldLevelIsUpgradedWithAFullStop() {
        startPreviousAtOldLevel();
        Node behind = cluster.followers().get(0);
        behind.kill();
        store("put before stop --endpoints "
                + cluster.nodes().stream()
                        .filter(node -> node != behind)
                        .map(Node::clientEndpoint)
                        .collect(Collectors.joining(",")));
        cluster.nodes().stream().filter(node -> node != behind).forEach(Node::kill);

        for (Node node : cluster.nodes()) {
            node.unset(HOLD);
            node.useJars(current);
            node.start();
        }

        awaitReady();
        assertThat(behind.client().status().getFeatureLevel().getCurrent()).isGreaterThanOrEqualTo(previousLevel);
        assertThat(store("get before --serializable --endpoints " + behind.clientEndpoint()))
                .contains("stop");
        MemberHashes.requireEqual(cluster, Await.TIMEOUT);
        requireCleanLogs();
    }

    private void startPreviousAtOldLevel() {
        for (Node node : cluster.nodes()) {
            node.set(HOLD, Integer.toString(OLD_LEVEL));
            node.useJars(previous);
            node.start();
        }
        awaitReady();
        awaitLevel(OLD_LEVEL);
    }

    private void upgrade(UpgradeLoadProcess load) {
        awaitProgress(load);
        awaitLevel(previousLevel);
        Node first = cluster.followers().get(0);
        List<Node> others =
                cluster.nodes().stream().filter(node -> node != first).toList();
        upgradeWithHold(first, load);
        leadAndSnapshot(first, load);
        assertThat(store("doctor")).contains("the version differs");
        upgradeWithHold(others.get(0), load);

        // The last member loses its disk, and its replacement lacks the setting. The others hold the level even under
        // its leadership.
        Node replaced = others.get(1);
        assertThat(replaced.terminate(Await.TIMEOUT)).isZero();
        replaced.wipe();
        start(replaced, current, load);
        leadAndSnapshot(replaced, load);

        rollBack(first, load);
        leadAndSnapshot(first, load);
        others.forEach(node -> rollBack(node, load));

        upgradeWithHold(first, load);
        others.forEach(node -> restart(node, current, load));
        assertThat(first.client().awaitStatus().getFeatureLevel().getCurrent()).isEqualTo(previousLevel);
        first.unset(HOLD);
        restart(first, current, load);
        awaitLevel(currentLevel);
        awaitProgress(load);
    }

    private void upgradeWithHold(Node node, UpgradeLoadProcess load) {
        node.set(HOLD, Integer.toString(previousLevel));
        restart(node, current, load);
    }

    /** The previous release must open table files and a snapshot that this build has written. */
    private void rollBack(Node node, UpgradeLoadProcess load) {
        Set<Path> before = tableFiles(node);
        await("a new table file of " + node, () -> !before.containsAll(tableFiles(node)));
        awaitSnapshot(node, cluster.nodes());
        node.unset(HOLD);
        restart(node, previous, load);
    }

    private void leadAndSnapshot(Node node, UpgradeLoadProcess load) {
        lead(node, cluster.nodes());
        awaitProgress(load);
        awaitSnapshot(node, cluster.nodes());
        String status = store("status");
        assertThat(status).contains("n1", "n2", "n3");
        assertThat(status.contains("feature level: held at " + previousLevel))
                .as(status)
                .isEqualTo(currentLevel > previousLevel);
        assertThat(node.client().awaitStatus().getFeatureLevel().getCurrent()).isEqualTo(previousLevel);
    }

    /** Writes while it waits, because a level takes effect with the next log entry. */
    private void awaitLevel(int level) {
        await("feature level " + level, () -> {
            store("put level " + level);
            return cluster.nodes().stream()
                    .allMatch(node -> node.client().status().getFeatureLevel().getCurrent() == level);
        });
    }

    private String store(String line) {
        return cluster.command(cluster.directory())
                .run((line + " --timeout 1m").split(" ", -1))
                .output();
    }

    private void restart(Node node, Path jars, UpgradeLoadProcess load) {
        assertThat(node.terminate(Await.TIMEOUT)).as(node.logTail(20)).isZero();
        start(node, jars, load);
    }

    private void start(Node node, Path jars, UpgradeLoadProcess load) {
        node.useJars(jars);
        node.start();
        awaitReady();
        requireJava(node, jars);
        awaitProgress(load);
    }

    private void requireJava(Node node, Path jars) {
        Path java = Path.of(ProcessHandle.of(node.pid())
                .flatMap(process -> process.info().command())
                .orElseThrow());
        int expected = jars.equals(previous) ? PREVIOUS_JAVA : Runtime.version().feature();
        assertThat(java.resolveSibling("../release")).content().contains("JAVA_VERSION=\"" + expected);
    }

    /** A member that cannot read its files replaces them with its snapshot or with the others' state, which no client would notice. */
    private void requireCleanLogs() {
        assertThat(logs().lines().filter(FAILURE.asPredicate())).isEmpty();
    }

    /** RocksDB's table files in the node's live database. */
    private static Set<Path> tableFiles(Node node) {
        try (Stream<Path> databases = Files.list(node.data().resolve("db"))) {
            return databases
                    .map(database -> database.toFile().listFiles((parent, name) -> name.endsWith(".sst")))
                    .flatMap(Stream::ofNullable)
                    .flatMap(Stream::of)
                    .map(File::toPath)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the database of " + node, e);
        }
    }

    private void lead(Node node, List<Node> running) {
        TransferLeadershipRequest request =
                TransferLeadershipRequest.newBuilder().setName(node.name()).build();
        await(
                running,
                node + " to lead",
                () -> cluster.leader() == node
                        || node.client()
                                .cluster(Duration.ofMinutes(1))
                                .transferLeadership(request)
                                .isInitialized());
    }

    private void awaitSnapshot(Node node, List<Node> running) {
        long applied = node.client().awaitStatus().getLog().getAppliedIndex();
        await(
                running,
                "a snapshot of " + node,
                () -> node.client().status().getLog().getSnapshotIndex() >= applied);
    }

    private void awaitReady() {
        await(
                "three ready members",
                () -> cluster.nodes().stream().allMatch(node -> node.client().isReady()));
        cluster.awaitReady(Await.TIMEOUT);
    }

    /** Lets the load run for some rounds, and then compares the members' data. */
    private void awaitProgress(UpgradeLoadProcess load) {
        load.awaitProgress(() -> cluster.nodes().forEach(Node::requireRunning));
        cluster.nodes().forEach(node -> await("heartbeats through " + node, () -> servesHeartbeats(node)));
        long revision = cluster.leader().client().awaitStatus().getHeader().getRevision();
        cluster.nodes().forEach(node -> cluster.awaitRevision(node, revision, Await.TIMEOUT));
        assertThat(cluster.nodes().stream()
                        .map(node -> node.client().hash(revision).getHash())
                        .distinct())
                .hasSize(1);
    }

    /** Sends several heartbeats, because a member forwards its first one differently. */
    private static boolean servesHeartbeats(Node node) {
        var discovery = DiscoveryGrpc.newBlockingStub(node.client().channel()).withDeadlineAfter(1, TimeUnit.MINUTES);
        discovery.register(RegisterRequest.newBuilder()
                .setInstance(Instance.newBuilder()
                        .setService("beats")
                        .setNode("host")
                        .setId("1")
                        .setAddress("127.0.0.1")
                        .setTtlMs(600_000))
                .build());
        HeartbeatRequest beat = HeartbeatRequest.newBuilder()
                .addRefs(InstanceRef.newBuilder()
                        .setService("beats")
                        .setNode("host")
                        .setId("1"))
                .build();
        return Stream.generate(() -> discovery.heartbeat(beat).getOutcomes(0))
                .limit(5)
                .allMatch(HeartbeatOutcome.HEARTBEAT_OUTCOME_ALIVE::equals);
    }

    private void await(String what, Supplier<Boolean> condition) {
        await(cluster.nodes(), what, condition);
    }

    /** Waits for a condition, and fails at once if a member that should run exits. */
    private static void await(List<Node> running, String what, Supplier<Boolean> condition) {
        Await.until(Await.TIMEOUT, what, () -> {
            running.forEach(Node::requireRunning);
            return condition.get();
        });
    }

    private String logs() {
        return cluster.nodes().stream()
                .map(node -> node.logTail(Integer.MAX_VALUE))
                .collect(Collectors.joining("\n"));
    }

    /** Reads the level from the server's jars, which are not on this module's class path. */
    private static int newestFeatureLevel(Path lib) {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "store-raft-*.jar");
                URLClassLoader loader = new URLClassLoader(
                        new URL[] {jars.iterator().next().toUri().toURL()}, RollingUpgradeIT.class.getClassLoader())) {
            return loader.loadClass("dev.store.raft.keyspace.FeatureLevel")
                    .getField("NEWEST")
                    .getInt(null);
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read the feature level of " + lib, e);
        }
    }
}
