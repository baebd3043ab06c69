package dev.store.server.crossprotocol;

import static dev.store.server.testing.ConfigCalls.config;
import static dev.store.server.testing.ConfigMessages.key;
import static dev.store.server.testing.ConfigMessages.refused;
import static dev.store.server.testing.ConfigMessages.typed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.ConfigDeleteRequest;
import dev.store.api.v1.ConfigDeletion;
import dev.store.api.v1.ConfigGrayRule;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ConfigListRequest;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigStartGrayRequest;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.CreateLatchRequest;
import dev.store.api.v1.DeleteNamespaceRequest;
import dev.store.api.v1.DeleteNamespaceResponse;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.Instance;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.ListQuotasRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.NamespaceContent;
import dev.store.api.v1.NamespaceUse;
import dev.store.api.v1.NamespacesGrpc;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.RegisterRequest;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.api.v1.TxnRequest;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.mesh.policy.PolicyParser;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the deletion of namespaces by an operator, who may manage data but not write it. */
@Timeout(180)
class NamespaceDeletionTest {
    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl access;
    private static Channel root;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.start(
                directory, 1, Map.of("zookeeper.listen", TestCluster.OWN_PORT, "zookeeper.namespace", "zk"));
        access = TestAccessControl.enforce(cluster.node(0)).token("olga", "operator");
        root = access.as("root");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyKindOfDataGoesAndOtherNamespacesStay() {
        fill("shop");
        fill("shop2");
        List<NamespaceContent> before = contents("shop");
        assertThat(before)
                .extracting(NamespaceContent::getKind)
                .contains(
                        "keys",
                        "leases",
                        "services",
                        "instances",
                        "entries",
                        "deleted_entries",
                        "canary_releases",
                        "lock_holders_and_waiters",
                        "barriers_and_latches");

        deleteAll("shop");

        assertThat(contents("shop2")).isEqualTo(before);
        assertThat(QuotasGrpc.newBlockingStub(root)
                        .listQuotas(ListQuotasRequest.newBuilder().setAll(true).build())
                        .getNamespacesList())
                .extracting(NamespaceUse::getNamespace)
                .contains("shop2")
                .doesNotContain("shop");
        assertThat(ConfigGrpc.newBlockingStub(root)
                        .list(ConfigListRequest.newBuilder()
                                .setNamespace("shop")
                                .build())
                        .getEntriesList())
                .isEmpty();
        assertThat(publish("shop", List.of("g/live"))).isEqualTo(3);
        assertThat(publish("shop", List.of("g/gone"))).isEqualTo(3);
    }

    @Test
    void onlyAnAdministratorRemovesTheQuota() {
        publish("limited", List.of("g/a"));
        var _ = QuotasGrpc.newBlockingStub(root)
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace("limited")
                        .setQuota(Quota.newBuilder().setBytes(1))
                        .build());

        refused(ErrorCode.PERMISSION_DENIED, () -> delete("olga", request("limited")));
        assertThat(contents("limited")).hasSize(3);
        assertThat(delete("olga", request("limited").setKeepQuota(true)).getDone())
                .isTrue();
        assertThat(contents("limited")).extracting(NamespaceContent::getKind).containsExactly("quota");
        assertThat(delete("root", request("limited")).getDone()).isTrue();
        assertThat(contents("limited")).isEmpty();
    }

    @Test
    void theDefaultNamespaceIsRefused() {
        refused(ErrorCode.INVALID_ARGUMENT, () -> delete("root", request("")));
        refused(ErrorCode.INVALID_ARGUMENT, () -> delete("root", request("default")));
    }

    @Test
    void aPurgeIsAuthorizedAgainAtApply() {
        access.token("will", "writer");
        Caller writer = Caller.anonymous("", Caller.STORE).as("token:will", 0).in("shop");
        for (RecordCommand command : List.of(
                RecordCommand.by(writer).revoke(1),
                RecordCommand.by(writer).deleteAll(RecordKey.of(RecordKind.LOCK_OWNER)))) {
            assertThat(cluster.node(0)
                            .server()
                            .replica()
                            .propose(command.asPurge().build())
                            .join()
                            .getFailure()
                            .getMessage())
                    .contains("manage");
        }
    }

    @Test
    @Tag("full")
    void aLargeNamespaceGoesInPartsAndLeavesAnEmptyTree() throws Exception {
        try (ZooKeeperClient client = zooKeeper()) {
            client.setData("/", new byte[] {1}, -1);
            client.create("/worker", "up", CreateMode.EPHEMERAL);
            for (int batch = 0; batch < 80; batch++) {
                String parent = "p" + batch;
                List<String> names =
                        IntStream.range(0, 64).mapToObj(i -> parent + "/n" + i).toList();
                client.create("/" + parent, "");
                client.multi(names.stream()
                        .map(name ->
                                Op.create("/" + name, new byte[0], ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT))
                        .toList());
                publish("zk", names);
                put("zk", names);
            }
            deleteAll("zk");
        }

        assertThat(publish("zk", List.of("p0/n0"))).isEqualTo(2);
        try (ZooKeeperClient client = zooKeeper()) {
            assertThat(client.getChildren("/", false)).containsExactly("zookeeper");
            assertThat(client.exists("/", false).getNumChildren()).isEqualTo(1);
            assertThat(client.text("/")).isEmpty();
            client.create("/worker", "up", CreateMode.EPHEMERAL);
        }
    }

    private static ZooKeeperClient zooKeeper() throws IOException {
        return new ZooKeeperClient(cluster.node(0)).withToken(TestAccessControl.secret("root"));
    }

    private static void fill(String namespace) {
        put(namespace, List.of("a", "z".repeat(Limits.KEY_BYTES)));
        publish(namespace, List.of("g/live", "g/gone"));
        var config = ConfigGrpc.newBlockingStub(root);
        config.publish(ConfigPublishRequest.newBuilder()
                .setNamespace(namespace)
                .addDrafts(typed(PolicyParser.GROUP + "/web", ConfigType.CONFIG_TYPE_YAML, "service: web"))
                .build());
        config.delete(ConfigDeleteRequest.newBuilder()
                .setNamespace(namespace)
                .addDeletions(ConfigDeletion.newBuilder().setKey(key("g/gone")))
                .build());
        config.startGray(ConfigStartGrayRequest.newBuilder()
                .setNamespace(namespace)
                .setDraft(typed("g/live", ConfigType.CONFIG_TYPE_TEXT, "next"))
                .setRule(ConfigGrayRule.newBuilder().setPercent(5))
                .build());
        DiscoveryGrpc.newBlockingStub(root)
                .register(RegisterRequest.newBuilder()
                        .setNamespace(namespace)
                        .setInstance(Instance.newBuilder()
                                .setService("web")
                                .setNode("h")
                                .setId("1")
                                .setAddress("127.0.0.1")
                                .setTtlMs(600_000))
                        .build());
        var locks = LocksGrpc.newBlockingStub(root);
        locks.lock(LockRequest.newBuilder()
                .setNamespace(namespace)
                .setName("l")
                .setOwner("me")
                .setTtlMs(600_000)
                .build());
        locks.createLatch(CreateLatchRequest.newBuilder()
                .setNamespace(namespace)
                .setName("latch")
                .setCount(2)
                .build());
    }

    private static void put(String namespace, List<String> keys) {
        TxnRequest.Builder request = TxnRequest.newBuilder().setNamespace(namespace);
        keys.forEach(
                key -> request.getTxnBuilder().addThenBuilder().getPutBuilder().setKey(ByteString.copyFromUtf8(key)));
        KVGrpc.newBlockingStub(root).txn(request.build());
    }

    private static long publish(String namespace, List<String> entries) {
        ConfigPublishRequest.Builder request = ConfigPublishRequest.newBuilder().setNamespace(namespace);
        entries.forEach(entry -> request.addDrafts(typed(entry, ConfigType.CONFIG_TYPE_TEXT, "x")));
        return ConfigGrpc.newBlockingStub(root)
                .publish(request.build())
                .getOutcomes(0)
                .getVersion();
    }

    private static void deleteAll(String namespace) {
        TestCluster.await(
                "the deletion", () -> delete("olga", request(namespace)).getDone());
        assertThat(contents(namespace)).isEmpty();
        assertThat(cluster.node(0).fatal()).isNull();
    }

    private static List<NamespaceContent> contents(String namespace) {
        return delete("root", request(namespace).setDryRun(true)).getContentsList();
    }

    private static DeleteNamespaceRequest.Builder request(String namespace) {
        return DeleteNamespaceRequest.newBuilder().setNamespace(namespace);
    }

    private static DeleteNamespaceResponse delete(String token, DeleteNamespaceRequest.Builder request) {
        return NamespacesGrpc.newBlockingStub(access.as(token)).delete(request.build());
    }
}
