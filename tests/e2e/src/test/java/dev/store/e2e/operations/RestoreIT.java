package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Entry;
import dev.store.api.client.StoreClient;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigPlan;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an application that keeps running while its cluster is lost and then restored from a backup at the same
 * addresses.
 */
@Timeout(1_800)
class RestoreIT {
    private static final String ENTRY = "shop/prices";
    /** The TTL is longer than the restore takes, so only the restore can cause the loss of the lock. */
    private static final LockSpec DOOR = LockSpec.exclusive("door").ttl(Duration.ofMinutes(1));

    @TempDir
    Path directory;

    @Test
    void clientsThatOutliveARestoreSeeLaterWritesOrGetAnError() {
        try (Cluster cluster = Cluster.start(3, Map.of("cluster.name", "shop"));
                StoreClient app = connect(cluster)) {
            StoreCommand store =
                    new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", cluster.endpoints()));
            Sightings seen = new Sightings();
            app.watch().prefix("").start(seen.as("plain"));
            app.watch().prefix("").resnapshotWhenCompacted().start(seen.as("lasting"));
            ConfigPlan plan = app.config().follow().entry(ENTRY).cachedIn(directory.resolve("last-known"));
            try (LiveConfig live = plan.open()) {
                // All locks of a client share one lease. It is granted before the backup here, so the backup contains
                // it.
                app.locks()
                        .lock(LockSpec.exclusive("other").ttl(Duration.ofMinutes(1)))
                        .join();
                seen.await("plain");
                seen.await("lasting");
                app.kv().put("saved", "v").join();
                publish(app, "v: saved");
                BackupIT.run(
                        store,
                        "snapshot",
                        "save",
                        directory.resolve("backup.store").toString());
                app.kv().put("lost", "v").join();
                long lostVersion = publish(app, "v: lost");
                HeldLock door = app.locks().lock(DOOR).join();
                seen.await("plain lost");
                seen.await("lasting lost");
                awaitText(live, "v: lost");

                restore(cluster, store);

                app.kv().put("after", "v").join();
                seen.await("lasting after");
                seen.await("plain closed COMPACTED");
                assertThat(app.kv().serializable().get("lost").join().entry()).isEmpty();
                awaitText(live, "v: saved");
                assertThat(publish(app, "v: after")).isGreaterThan(lostVersion);
                awaitText(live, "v: after");
                Await.until(
                        Await.TIMEOUT, "the loss of the lock", () -> door.lost().isDone());
                assertThat(door.lost().join().code()).isEqualTo(ErrorCode.LOCK_LOST);
                assertThat(app.locks().lock(DOOR).join().token()).isGreaterThan(door.token());
            }
            try (LiveConfig next = plan.open()) {
                awaitText(next, "v: after");
            }
        }
    }

    private static StoreClient connect(Cluster cluster) {
        return StoreClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    /** Follows the manual's steps for recovering from the loss of two of three members. */
    @Test
    void theLastSurvivingMemberBecomesANewClusterForTheSameClients() {
        try (Cluster cluster = Cluster.start(3, Map.of("cluster.name", "shop"));
                StoreClient app = connect(cluster)) {
            StoreCommand store =
                    new StoreCommand(Distribution.find(), directory, Map.of("STORE_ENDPOINTS", cluster.endpoints()));
            Sightings seen = new Sightings();
            app.watch().prefix("").resnapshotWhenCompacted().start(seen.as("app"));
            app.kv().put("acknowledged", "v").join();
            cluster.awaitReady(Await.TIMEOUT);
            cluster.node("n2").kill();
            cluster.node("n3").kill();

            String rescue = directory.resolve("rescue.store").toString();
            StoreCommand.Result plain = store.run("snapshot", "save", rescue, "--timeout", "5s");
            assertThat(plain.exitCode()).as(plain.output()).isEqualTo(3);
            assertThat(plain.output()).contains("--stale");
            BackupIT.run(store, "snapshot", "save", rescue, "--stale", "--timeout", "10s");
            cluster.node("n1").kill();
            restoreFirst(cluster, store, rescue);

            assertThat(app.kv().get("acknowledged").join().entry()).isPresent();
            app.kv().put("after", "v").join();
            seen.await("app after");
        }
    }

    /** Deletes all data directories, and restores the cluster with the manual's steps. */
    private void restore(Cluster cluster, StoreCommand store) {
        for (Node node : cluster.nodes()) {
            node.kill();
        }
        restoreFirst(cluster, store, directory.resolve("backup.store").toString());
        BackupIT.grow(cluster, cluster.node("n1"), cluster.node("n2"));
        BackupIT.grow(cluster, cluster.node("n1"), cluster.node("n3"));
        cluster.awaitReady(Await.TIMEOUT);
    }

    private static void restoreFirst(Cluster cluster, StoreCommand store, String file) {
        for (Node node : cluster.nodes()) {
            node.wipe();
            node.configureToJoin();
            node.set("cluster.name", "shop-2");
        }
        Node first = cluster.node("n1");
        first.set("cluster.join", "false");
        BackupIT.run(
                store,
                "snapshot",
                "restore",
                file,
                "--cluster.name=shop-2",
                "--node.name=n1",
                "--node.data=" + first.data());
        first.start();
        cluster.awaitReady(Await.TIMEOUT);
    }

    private static long publish(StoreClient app, String text) {
        return app.config()
                .publish(Draft.of(ENTRY, text).as(ConfigFormat.YAML))
                .join()
                .first()
                .version();
    }

    private static void awaitText(LiveConfig live, String text) {
        Await.until(Await.TIMEOUT, text, () -> live.version(ENTRY)
                .filter(version -> version.text().equals(text))
                .isPresent());
    }

    /**
     * Records the callbacks of watches: the watcher's name when it starts, then its name with each key or with the
     * reason for closing.
     */
    private static final class Sightings {
        private final Set<String> all = ConcurrentHashMap.newKeySet();

        void await(String sighting) {
            Await.until(Await.TIMEOUT, sighting + " among " + all, () -> all.contains(sighting));
        }

        WatchListener as(String name) {
            return new WatchListener() {
                @Override
                public void onCreated(long startRevision) {
                    all.add(name);
                }

                @Override
                public void onEvents(WatchEvents events) {
                    events.events()
                            .forEach(event -> all.add(name + " " + event.key().utf8()));
                }

                @Override
                public void onSnapshotEntries(List<Entry> entries) {
                    entries.forEach(entry -> all.add(name + " " + entry.key().utf8()));
                }

                @Override
                public void onClosed(@Nullable StoreException cause) {
                    all.add(name + " closed " + (cause == null ? "" : cause.code()));
                }
            };
        }
    }
}
