package dev.store.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.compat.differential.zookeeper.RealZooKeeper;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the clients of a real ZooKeeper continue on a migrated copy as they would have on the source. */
@Timeout(900)
class MigratedZooKeeperIT {
    private static final long SEED = Long.getLong("store.seed", 1);

    private static Cluster cluster;
    private static RealZooKeeper zooKeeper;
    private static MigrateCommand migrate;

    @BeforeAll
    static void start() {
        cluster = Cluster.start(1, Map.of("zookeeper.container-check-interval", "100ms"));
        zooKeeper = RealZooKeeper.start(cluster.directory().resolve("zookeeper"));
        migrate = new MigrateCommand(cluster, "zookeeper", zooKeeper.endpoint());
    }

    @AfterAll
    static void stop() {
        try (Cluster started = cluster) {
            zooKeeper.close();
        }
    }

    @Test
    void randomWritesHaveTheSameResultsOnTheCopy() throws Exception {
        try (ZnodeWorkload source = new ZnodeWorkload(zooKeeper.endpoint());
                ZnodeWorkload store = new ZnodeWorkload(cluster.zookeeperEndpoints())) {
            source.create(ZnodeWorkload.ROOT, CreateMode.PERSISTENT);
            // The second run updates the copy of the first.
            for (int run = 1; run <= 2; run++) {
                source.run(SEED + run, 400);
                migrate.verified("--prefix " + ZnodeWorkload.ROOT);
                assertThat(store.describe(Long.MAX_VALUE))
                        .as("seed %d", SEED)
                        .containsExactlyElementsOf(source.describe(Long.MAX_VALUE));
            }
            long migrated = source.stats().values().stream()
                    .mapToLong(stat -> Math.max(stat.getMzxid(), stat.getPzxid()))
                    .max()
                    .orElseThrow();

            assertThat(store.run(SEED, 400)).as("seed %d", SEED).containsExactlyElementsOf(source.run(SEED, 400));
            assertThat(store.describe(migrated))
                    .as("seed %d", SEED)
                    .containsExactlyElementsOf(source.describe(migrated));
        }
    }

    @Test
    void containersAndTtlNodesExpireOnBothSides() throws Exception {
        try (ZnodeWorkload source = new ZnodeWorkload(zooKeeper.endpoint());
                ZnodeWorkload store = new ZnodeWorkload(cluster.zookeeperEndpoints())) {
            source.create("/expiring", CreateMode.PERSISTENT);
            // Each has a child from the start, which keeps it alive however long the migration takes.
            source.multi(List.of(
                    Op.create("/expiring/box", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER),
                    Op.create("/expiring/box/child", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                    Op.create(
                            "/expiring/ttl", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, 1_000),
                    Op.create("/expiring/ttl/child", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));

            migrate.verified("--prefix /expiring --container /expiring/box --ttl /expiring/ttl=1s");

            for (ZnodeWorkload server : List.of(source, store)) {
                for (String path : List.of("/expiring/box", "/expiring/ttl")) {
                    CountDownLatch deleted = new CountDownLatch(1);
                    server.getData(path, event -> deleted.countDown(), null);
                    server.delete(path + "/child", 0);
                    assertThat(deleted.await(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                            .as(path)
                            .isTrue();
                }
                assertThat(server.getChildren("/expiring", false)).isEmpty();
            }
        }
    }

    /**
     * ClickHouse keeps the hashes of the newest inserts by their ctime, to drop a producer's repetitions. It numbers parts with a
     * sequence counter, and drops a new part whose number lies within a merged one.
     */
    @Test
    void replicatedClickHouseTablesKeepExactlyTheirRows(@TempDir Path directory) throws Exception {
        try (ClickHouse first = new ClickHouse(directory.resolve("r1"), zooKeeper.endpoint());
                ClickHouse second = new ClickHouse(directory.resolve("r2"), zooKeeper.endpoint())) {
            for (ClickHouse replica : List.of(first, second)) {
                createTable(replica, "repeated", "replicated_deduplication_window = 20");
                createTable(replica, "merged", "old_parts_lifetime = 1");
            }
            insert(first, "repeated", 1, 30);
            insert(first, "merged", 1, 30);
            Await.until(Await.TIMEOUT, "one merged part", () -> {
                first.query("OPTIMIZE TABLE merged");
                return first.query("SELECT count() FROM system.parts WHERE table = 'merged'")
                        .equals("1");
            });
            second.stop();
            // The second replica finds this insert in the migrated log.
            insert(first, "merged", 31, 31);
            first.stop();
        }

        // These options once reset the counters.
        migrate.verified("--prefix /ch --allow-incomplete");

        try (ClickHouse first = new ClickHouse(directory.resolve("r1"), cluster.zookeeperEndpoints());
                ClickHouse second = new ClickHouse(directory.resolve("r2"), cluster.zookeeperEndpoints())) {
            insert(first, "repeated", 31, 40);
            first.await(
                    "SELECT numChildren FROM system.zookeeper WHERE path = '/ch/repeated' AND name = 'blocks'", "20");
            insert(second, "repeated", 21, 30);
            insert(second, "merged", 32, 34);
            for (ClickHouse replica : List.of(first, second)) {
                assertRows(replica, "repeated", 40);
                assertRows(replica, "merged", 34);
            }
        }
    }

    private static void createTable(ClickHouse replica, String table, String setting) {
        replica.query("""
                CREATE TABLE %1$s (id UInt64) ENGINE = ReplicatedMergeTree('/ch/%1$s', '{replica}') ORDER BY id
                SETTINGS %2$s, cleanup_delay_period = 1, cleanup_delay_period_random_add = 1
                """.formatted(table, setting));
    }

    private static void insert(ClickHouse replica, String table, int firstId, int lastId) {
        replica.awaitWritable();
        IntStream.rangeClosed(firstId, lastId)
                .forEach(id -> replica.query("INSERT INTO " + table + " VALUES (" + id + ")"));
    }

    private static void assertRows(ClickHouse replica, String table, int lastId) {
        replica.query("SYSTEM SYNC REPLICA " + table);
        assertThat(replica.query("SELECT id FROM " + table + " ORDER BY id")
                        .lines()
                        .map(Integer::valueOf))
                .as(table)
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, lastId).boxed().toList());
    }
}
