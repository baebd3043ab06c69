package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.Entry;
import dev.store.api.client.StoreClient;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.error.StoreException;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Restores;
import dev.store.harness.StoreCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an application that keeps running while its cluster is restored from its last member, at the same addresses. */
@Timeout(1_800)
@Tag("essential")
class RestoreIT {
    @TempDir
    Path directory;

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
            BackupIT.run(store, "config", "publish", "pay/fees", "1", "--comment", "just before the outage");
            cluster.awaitReady(Await.TIMEOUT);
            cluster.node("n2").kill();
            cluster.node("n3").kill();

            String rescue = directory.resolve("rescue.store").toString();
            StoreCommand.Result plain = store.run("snapshot", "save", rescue, "--timeout", "5s");
            assertThat(plain.exitCode()).as(plain.output()).isEqualTo(3);
            assertThat(plain.output()).contains("--stale");
            BackupIT.run(store, "snapshot", "save", rescue, "--stale", "--timeout", "10s");
            cluster.node("n1").kill();
            Restores.restoreFirst(cluster, store, Path.of(rescue));

            assertThat(app.kv().get("acknowledged").join().entry()).isPresent();
            app.kv().put("after", "v").join();
            seen.await("app after");
            Await.until(
                    Await.TIMEOUT,
                    "the events from before the restore",
                    () -> store.run("events").output().contains("just before the outage"));
        }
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
