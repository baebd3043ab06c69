package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.ImportBatch;
import dev.store.api.v1.ImportRequest;
import dev.store.api.v1.ImportScope;
import dev.store.api.v1.ImportedZnode;
import dev.store.api.v1.ImportsGrpc;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseTimeToLiveRequest;
import dev.store.api.v1.ZnodeAclEntry;
import dev.store.api.v1.ZnodeType;
import dev.store.harness.Await;
import dev.store.harness.Node;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A backward-compatibility fixture with the records of feature level 12: an imported key, lease and znode, and an ACL with a holder. */
final class ImportRecords implements AutoCloseable {
    private static final ByteString KEY = ByteString.copyFromUtf8("imported");
    private static final String ZNODE = "/imported";
    private static final long SOURCE_REVISION = 5_000;
    private static final long LEASE = 4714;
    private static final long TTL_MS = Duration.ofDays(300).toMillis();

    private final Node node;
    private final ManagedChannel channel;

    /** A token that replaces the one in the ACL. */
    private final Path file;

    ImportRecords(Release release, Node node) {
        this.node = node;
        channel = ManagedChannelBuilder.forTarget(node.clientEndpoint())
                .usePlaintext()
                .build();
        file = release.directory().resolve("successor.token");
    }

    void record(InProcessCommand store) throws IOException {
        ImportBatch.Builder keys =
                ImportBatch.newBuilder().setScope(ImportScope.newBuilder().setPrefix(KEY));
        keys.addLeasesBuilder().setLeaseId(LEASE).setTtlMs(TTL_MS).setRemainingMs(TTL_MS / 2);
        keys.addKeysBuilder()
                .setKey(KEY)
                .setCreateRevision(2)
                .setModRevision(3)
                .setVersion(7)
                .setLeaseId(LEASE);
        write(keys);

        ZnodeAclEntry entry = ZnodeAclEntry.newBuilder()
                .setScheme("digest")
                .setId("store-token:revoked")
                .setPermissions(ZooDefs.Perms.ALL)
                .build();
        ImportBatch.Builder znodes =
                ImportBatch.newBuilder().setScope(ImportScope.newBuilder().setZnode(ZNODE));
        ImportedZnode.Builder znode = znodes.addZnodesBuilder()
                .setZnode(ZNODE)
                .setType(ZnodeType.ZNODE_TYPE_PERSISTENT)
                .setSequence(40)
                .addAcl(entry);
        znode.addHoldersBuilder().setEntry(entry).setPrincipal("token:revoked").addRoles("shop");
        znode.getStatBuilder()
                .setCzxid(3)
                .setMzxid(4)
                .setCtimeMs(10)
                .setMtimeMs(20)
                .setVersion(5)
                .setAversion(6)
                .setPzxid(9);
        write(znodes);
        Files.writeString(file, OwnedLeases.createToken(store, "successor", "shop") + "\n");
    }

    private void write(ImportBatch.Builder batch) {
        ImportsGrpc.newBlockingStub(channel)
                .write(ImportRequest.newBuilder()
                        .setBatch(batch.setSourceRevision(SOURCE_REVISION))
                        .build());
    }

    /** Checks the records, if the release has them. */
    static void check(Release release, Node node) throws IOException, KeeperException, InterruptedException {
        try (ImportRecords records = new ImportRecords(release, node)) {
            if (Files.exists(records.file)) {
                records.checkKey();
                records.checkZnode();
            }
        }
    }

    private void checkKey() throws IOException, InterruptedException {
        assertThat(KVGrpc.newBlockingStub(channel)
                        .get(GetRequest.newBuilder().setKey(KEY).build())
                        .getEntry())
                .extracting(
                        KeyValue::getCreateRevision,
                        KeyValue::getModRevision,
                        KeyValue::getVersion,
                        KeyValue::getImportRevision,
                        KeyValue::getLeaseId)
                .containsExactly(2L, 3L, 7L, SOURCE_REVISION + 1, LEASE);
        assertThat(LeaseGrpc.newBlockingStub(channel)
                        .timeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setLeaseId(LEASE)
                                .build())
                        .getGrantedTtlMs())
                .isEqualTo(TTL_MS);
        HttpRequest past = HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"key\": \"aW1wb3J0ZWQ=\", \"revision\": " + SOURCE_REVISION + "}"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(past, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("compacted");
    }

    private void checkZnode() throws IOException, KeeperException, InterruptedException {
        try (ZooKeeper client = new ZooKeeper(node.zookeeperEndpoint(), 60_000, event -> {})) {
            Await.until(Await.TIMEOUT, "a session", () -> client.getState().isConnected());
            Stat stat = new Stat();
            assertThatThrownBy(() -> client.getData(ZNODE, false, stat))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            client.addAuthInfo(
                    "digest", ("store-token:" + Files.readString(file).strip()).getBytes(StandardCharsets.UTF_8));
            client.getData(ZNODE, false, stat);
            assertThat(stat).isEqualTo(new Stat(3, 4, 10, 20, 5, 80, 6, 0, 0, 0, 9));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
