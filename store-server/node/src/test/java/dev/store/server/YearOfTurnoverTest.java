package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.Instance;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.MemoryShare;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.StatusRequest;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.lease.LeaseState;
import dev.store.server.kernel.quota.Namespaces;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a year in which no name repeats, with the default retention, and requires that the node's own jobs leave nothing of it. */
@Timeout(300)
@Tag("slow")
class YearOfTurnoverTest {
    private static final int WEEKS = 53;

    /** The caches and buffers that have a fixed limit, and so do not shrink. */
    private static final Set<String> CACHES = Set.of(
            "RecentRevisions.ring",
            "Mailbox.messages",
            "RecentHashes.recent",
            "ServiceHistory.versions",
            "TrustedClock.samples");

    private TestCluster cluster;
    private TestCluster.Node node;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(directory, 1, Map.of("history.check-interval", "100ms"));
        node = cluster.node(0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void recordsViewsAndBudgetsReturnToTheirStartingSize() {
        try (StoreClient client = node.connect()) {
            // The built-in znodes count as soon as the loaded views have been measured.
            awaitValue(
                    "the first budgets in use",
                    Set.of("znodes"),
                    () -> budgetsInUse().keySet());
            Map<String, Long> budgets = Map.of("znodes", budgetsInUse().get("znodes"));
            // The first week creates what is needed only once, such as the metrics of each method.
            week(client, "first");
            expireEverything();
            Map<String, Integer> sizes = CollectionSizes.reachableFrom(node.server(), CACHES);
            assertThat(sizes).containsKeys("ServiceView.published", "Quotas.tenants");

            for (int week = 0; week < WEEKS; week++) {
                week(client, "w" + week);
            }
            // Each week deletes two entries. The trusted clock can be a week behind, if it started after the first
            // jump.
            TestCluster.await("the expiry of old deleted entries", () -> {
                node.advanceClock(Duration.ofMinutes(2));
                return deletedEntries() <= 5 * 2;
            });
            assertThat(deletedEntries()).as("those of the last 30 days").isGreaterThanOrEqualTo(4 * 2);
            assertThat(client.config()
                            .publish(Draft.of("w0/flags", "back"))
                            .join()
                            .first()
                            .version())
                    .isGreaterThan(3);
            client.config().delete("w0/flags").join();

            expireEverything();
            awaitValue("the budgets", budgets, this::budgetsInUse);
            awaitValue("the collections that have grown", Map.of(), () -> growthSince(sizes));
        }
    }

    private void week(StoreClient client, String name) {
        for (String namespace : List.of("default", "abandoned-" + name)) {
            create(client.namespace(namespace), namespace, name);
            remove(client.namespace(namespace), namespace, name);
        }
        String preview = "preview-" + name;
        QuotasGrpc.newBlockingStub(node.channel())
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace(preview)
                        .setQuota(Quota.newBuilder().setKeys(100))
                        .build());
        create(client.namespace(preview), preview, name);
        DeleteNamespaceRequest deletion =
                DeleteNamespaceRequest.newBuilder().setNamespace(preview).build();
        TestCluster.await(
                "the deletion",
                () -> NamespacesGrpc.newBlockingStub(node.channel())
                        .delete(deletion)
                        .getDone());
        node.advanceClock(Duration.ofDays(7));
    }

    private void create(StoreClient client, String namespace, String name) {
        try (var watch = client.services().watch(name, update -> {})) {
            client.kv().put(name, "value").join();
            client.config().publish(Draft.of(name + "/flags", "one")).join();
            client.config().publish(Draft.of(name + "/flags", "two")).join();
            client.config()
                    .publish(Draft.of(PolicyParser.GROUP + "/" + name, "service: " + name)
                            .as(ConfigFormat.YAML))
                    .join();
            Instance.Builder instance = Instance.newBuilder()
                    .setService(name)
                    .setNode(name)
                    .setId(name)
                    .setAddress("127.0.0.1")
                    .setTtlMs(600_000);
            node.discovery()
                    .register(RegisterRequest.newBuilder()
                            .setNamespace(namespace)
                            .setInstance(instance)
                            .build());
            LocksGrpc.newBlockingStub(node.channel())
                    .lock(LockRequest.newBuilder()
                            .setNamespace(namespace)
                            .setName(name)
                            .setOwner(name)
                            .setTtlMs(600_000)
                            .build());
        }
    }

    /** The instance and the lock's holder crash: they only lose their leases. */
    private void remove(StoreClient client, String namespace, String name) {
        client.kv().delete(name).join();
        client.config().delete(name + "/flags").join();
        client.config().delete(PolicyParser.GROUP + "/" + name).join();
        for (LeaseState lease : node.server().replica().leases()) {
            node.server()
                    .replica()
                    .propose(RecordCommand.by(Caller.job("lease").in(namespace))
                            .revoke(lease.id())
                            .build())
                    .join();
        }
    }

    /** Only the table that keeps version numbers from repeating stays. */
    private void expireEverything() {
        awaitValue("the records", List.of("default VERSION_FLOORS"), () -> {
            node.advanceClock(Duration.ofDays(2));
            return records();
        });
    }

    private int deletedEntries() {
        return Collections.frequency(records(), "default CONFIG_DELETED");
    }

    private List<String> records() {
        List<String> records = new ArrayList<>();
        try (KeyspaceView view = node.server().replica().view();
                KeyspaceView.KeyCursor rows = view.scan(Namespaces.EVERYTHING, 0)) {
            while (rows.next()) {
                ByteString key = ScopedKey.key(rows.scopedKey());
                boolean isRecord = ScopedKey.area(rows.scopedKey()) == ScopedKey.RECORD_AREA;
                records.add(ScopedKey.namespace(rows.scopedKey()) + " "
                        + (isRecord ? RecordKind.of(key.byteAt(0)).orElseThrow().name() : key.toStringUtf8()));
            }
        }
        return records;
    }

    private Map<String, Long> budgetsInUse() {
        return node.maintenance().status(StatusRequest.getDefaultInstance()).getMemoryList().stream()
                .filter(share -> share.getHeldBytes() != 0 && !share.getOf().equals("all of these together"))
                .collect(Collectors.toMap(MemoryShare::getOf, MemoryShare::getHeldBytes));
    }

    /** A leak adds at least one item each week. */
    private Map<String, Integer> growthSince(Map<String, Integer> before) {
        Map<String, Integer> growth = new TreeMap<>(CollectionSizes.reachableFrom(node.server(), CACHES));
        growth.replaceAll((field, size) -> size - before.getOrDefault(field, 0));
        growth.values().removeIf(items -> items < WEEKS / 2);
        return growth;
    }

    private static <T> void awaitValue(String what, T expected, Supplier<T> actual) {
        try {
            TestCluster.await(what, () -> expected.equals(actual.get()));
        } catch (AssertionError timeout) {
            throw new AssertionError(what + ": " + actual.get() + " (expected: " + expected + ")", timeout);
        }
    }
}
