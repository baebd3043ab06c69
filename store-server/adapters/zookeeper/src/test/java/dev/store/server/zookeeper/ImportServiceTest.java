package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.CheckImportRequest;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportLimit;
import dev.store.api.v1.ImportRequest;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedLease;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ImportsGrpc;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.ListWritesRequest;
import dev.store.api.v1.ListZnodesRequest;
import dev.store.api.v1.ListZnodesResponse;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.ZnodeAclEntry;
import dev.store.api.v1.ZnodeStatus;
import dev.store.api.v1.ZnodeType;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what clients see of an import into a node that is in use. */
@Timeout(120)
@Tag("slow")
class ImportServiceTest {
    private static final long ZXID = 7L << 32;

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static ImportsGrpc.ImportsBlockingStub imports;
    private static ZooKeeperClient client;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.start(
                directory, 1, Map.of("zookeeper.listen", TestCluster.OWN_PORT, "zookeeper.namespace", "zk"));
        imports = ImportsGrpc.newBlockingStub(cluster.node(0).channel());
        client = new ZooKeeperClient(cluster.node(0));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        client.close();
        cluster.close();
    }

    private static ImportedZnode.Builder node(String path) {
        return ImportedZnode.newBuilder()
                .setZnode(path)
                .setType(ZnodeType.ZNODE_TYPE_PERSISTENT)
                .setStat(ZnodeStatus.newBuilder()
                        .setCzxid(3)
                        .setMzxid(4)
                        .setPzxid(ZXID)
                        .setCtimeMs(10)
                        .setMtimeMs(20)
                        .setVersion(5)
                        .setAversion(6));
    }

    private static long write(String root, ImportedZnode.Builder... nodes) {
        ImportBatch.Builder batch = ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setZnode(root))
                .setSourceRevision(ZXID);
        List.of(nodes).forEach(batch::addZnodes);
        return write(batch);
    }

    private static long write(ImportBatch.Builder batch) {
        return imports.write(ImportRequest.newBuilder().setBatch(batch).build())
                .getHeader()
                .getRevision();
    }

    @Test
    void aZnodeHasItsStatTriggersWatchesAndContinuesItsCounter() throws Exception {
        CompletableFuture<String> event = new CompletableFuture<>();
        client.exists("/queue", seen -> event.complete(seen.getType().name()));
        write("/queue", node("/queue").setSequence(1_000_000_000));
        write("/queue", node("/queue/old"));
        client.sync("/queue");

        assertThat(event.get()).isEqualTo("NodeCreated");
        assertThat(client.exists("/queue", false))
                .isEqualTo(new Stat(3, 4, 10, 20, 5, 1_999_999_999, 6, 0, 0, 1, ZXID));
        assertThat(client.create("/queue/n", "", CreateMode.PERSISTENT_SEQUENTIAL))
                .isEqualTo("/queue/n1000000000");
        assertThat(client.exists("/queue", false).getPzxid()).isGreaterThan(ZXID);
        assertThatThrownBy(() -> write("/queue", node("/queue/old"))).hasMessageContaining("has changed");
        assertThatThrownBy(() -> write("/queue", node("/queue2"))).hasMessageContaining("within /queue");
    }

    @Test
    void aLiveImportKeepsACounterThatHasRisenSinceItWasRead() throws Exception {
        write("/live", node("/live").setSequence(7));
        client.create("/live/n", "", CreateMode.PERSISTENT_SEQUENTIAL);
        Stat before = client.exists("/live", false);
        ImportedZnode.Builder stale = node("/live").setSequence(7);
        write(ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setZnode("/live"))
                .setSourceRevision(ZXID)
                .setLive(true)
                .addZnodes(stale.setExpected(stale.getStat())));
        client.sync("/live");

        assertThat(client.exists("/live", false)).isEqualTo(before);
        assertThat(client.create("/live/n", "", CreateMode.PERSISTENT_SEQUENTIAL))
                .isEqualTo("/live/n0000000008");
    }

    @Test
    void aCheckReportsTheMemoryOfZnodesAndWritesNothing() throws Exception {
        ImportBatch.Builder batch = ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setZnode("/big"))
                .setSourceRevision(ZXID)
                .addZnodes(node("/big").setData(ByteString.copyFrom(new byte[100_000])));

        ImportLimit memory = imports.check(
                        CheckImportRequest.newBuilder().setBatch(batch).build())
                .getLimits(0);

        assertThat(memory.getNeeded()).isBetween(100_400L, 101_000L);
        assertThat(memory.getFree()).isBetween(1L, Runtime.getRuntime().maxMemory() / 4);
        assertThat(client.exists("/big", false)).isNull();
    }

    @Test
    void aCheckCountsTheKeysOfALeaseAndRefusesAnotherClientsLease() {
        ByteString key = ByteString.copyFromUtf8("shared");
        ImportBatch.Builder batch = ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setPrefix(key))
                .setSourceRevision(1)
                .addLeases(ImportedLease.newBuilder()
                        .setLeaseId(77)
                        .setTtlMs(900_000)
                        .setRemainingMs(900_000));
        batch.addKeysBuilder()
                .setKey(key)
                .setCreateRevision(1)
                .setModRevision(1)
                .setVersion(1)
                .setLeaseId(77);
        write(batch);
        batch.getKeysBuilder(0).setKey(key.concat(key));
        CheckImportRequest second =
                CheckImportRequest.newBuilder().setBatch(batch).build();

        assertThat(imports.check(second).getLimitsList())
                .contains(ImportLimit.newBuilder()
                        .setName("keys on lease 77")
                        .setNeeded(1)
                        .setFree(9_999)
                        .build());
        KVGrpc.newBlockingStub(cluster.node(0).channel())
                .put(PutRequest.newBuilder()
                        .setPut(Put.newBuilder().setKey(key).setLeaseId(77))
                        .build());
        assertThatThrownBy(() -> imports.check(second)).hasMessageContaining("another lease");
    }

    @Test
    void aclsApplyWhileAccessControlIsOff() {
        write(
                "/closed",
                node("/closed")
                        .addAcl(ZnodeAclEntry.newBuilder()
                                .setScheme("digest")
                                .setId("app:hash")
                                .setPermissions(31)));

        assertThatThrownBy(() -> write("/closed", node("/closed/child"))).hasMessageContaining("the ACL of /closed");
        assertThatThrownBy(() -> imports.listZnodes(
                        ListZnodesRequest.newBuilder().setZnode("/closed").build()))
                .hasMessageContaining("the ACL of /closed");
    }

    @Test
    void listingsHavePagesAndLeaveOutSiblings() {
        ByteString large = ByteString.copyFrom(new byte[600_000]);
        long first = write("/app", node("/app").setData(large), node("/app/a").setData(large));
        write("/app-2", node("/app-2"));
        long last = write("/app", node("/app/b"));

        ListZnodesRequest.Builder request = ListZnodesRequest.newBuilder().setZnode("/app");
        ListZnodesResponse page = imports.listZnodes(request.build());
        assertThat(page.getNodesList()).map(ImportedZnode::getZnode).containsExactly("/app", "/app/a");
        assertThat(imports.listZnodes(request.setStart(page.getNextStart()).build())
                        .getNodesList())
                .map(ImportedZnode::getZnode)
                .containsExactly("/app/b");
        assertThat(imports.listWrites(ListWritesRequest.newBuilder()
                                .setScope(ImportScope.newBuilder().setZnode("/app"))
                                .setAfterRevision(first)
                                .build())
                        .getRevisionsList())
                .containsExactly(last);
    }

    @Test
    void aLeaseHasItsRemainingTimeAndIsNeverShortened() {
        assertThat(remainingAfterImport(600_000)).isBetween(400_000L, 800_000L);
        assertThat(remainingAfterImport(2_000_000)).isBetween(1_800_000L, 2_200_000L);
        assertThat(remainingAfterImport(1)).isBetween(1_800_000L, 2_200_000L);
    }

    private static long remainingAfterImport(long remainingMs) {
        write(ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setPrefix(ByteString.EMPTY))
                .addLeases(ImportedLease.newBuilder()
                        .setLeaseId(5)
                        .setTtlMs(9_000_000)
                        .setRemainingMs(remainingMs)));
        return LeaseGrpc.newBlockingStub(cluster.node(0).channel())
                .timeToLive(LeaseTimeToLiveRequest.newBuilder().setLeaseId(5).build())
                .getRemainingMs();
    }

    @Test
    void aWatchContinuesAcrossAJumpAndGetsAnOlderKey() throws Exception {
        ImportBatch.Builder batch = ImportBatch.newBuilder()
                .setScope(ImportScope.newBuilder().setPrefix(ByteString.EMPTY))
                .setSourceRevision(2 * ZXID);
        batch.addKeysBuilder()
                .setKey(ByteString.copyFromUtf8("old"))
                .setCreateRevision(1)
                .setModRevision(1)
                .setVersion(1);
        var watch = ClientCalls.blockingBidiStreamingCall(
                cluster.node(0).channel(), WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        try {
            watch.write(WatchRequest.newBuilder()
                    .setCreate(WatchCreate.newBuilder()
                            .setKeys(KeySelector.newBuilder()
                                    .setKey(batch.getKeys(0).getKey())))
                    .build());
            assertThat(watch.read().hasCreated()).isTrue();
            long revision = write(batch);

            assertThat(watch.read().getEvents(0).getEntry().getModRevision())
                    .isEqualTo(revision)
                    .isEqualTo(2 * ZXID + 1);
        } finally {
            watch.cancel("done", null);
        }
    }
}
