package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.GetZnodeRequest;
import dev.store.api.v1.GetZnodeResponse;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.ZnodeAclEntry;
import dev.store.api.v1.ZnodeInfo;
import dev.store.api.v1.ZnodeStatus;
import dev.store.api.v1.ZnodeType;
import dev.store.api.v1.ZnodesGrpc;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code store.v1.Znodes} shows of a tree that ZooKeeper's own client has written. */
@Timeout(120)
class ZnodesServiceTest {
    private static final String NAMESPACE = "zk";
    private static final String ROOT = "root";
    private static final String NARROW = "narrow";

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static TestAccessControl permissions;
    private static ZooKeeperClient client;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.start(
                directory, 1, Map.of("zookeeper.listen", TestCluster.OWN_PORT, "zookeeper.namespace", NAMESPACE));
        permissions = TestAccessControl.enforce(cluster.node(0))
                .role(NARROW, read(NAMESPACE, prefix("/app/")), read(NAMESPACE, key("/shared")))
                .token(NARROW, NARROW)
                .role("outsider", read("default", prefix("/")))
                .token("outsider", "outsider");
        client = new ZooKeeperClient(cluster.node(0)).withToken(TestAccessControl.secret(ROOT));
        for (String path : List.of("/app", "/application", "/shared", "/shared/theirs")) {
            client.create(path, "data of " + path);
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        client.close();
        cluster.close();
    }

    @Test
    void aNodeHasTheDataAndStatThatZooKeepersClientSees() throws Exception {
        client.create("/app/node", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        client.create("/app/node/worker", "up", CreateMode.EPHEMERAL);
        Stat stat = client.setData("/app/node/worker", new byte[0], 0);

        GetZnodeResponse parent = get(NARROW, at("/app/node"));
        ZnodeInfo worker = get(NARROW, at("/app/node/worker")).getNode();

        assertThat(parent.getNode().hasData()).as("null data").isFalse();
        assertThat(parent.getNode().getType()).isEqualTo(ZnodeType.ZNODE_TYPE_CONTAINER);
        assertThat(parent.getChildrenList())
                .containsExactly(worker.toBuilder().clearData().clearAcl().build());
        assertThat(worker.hasData()).as("empty data").isTrue();
        assertThat(worker.getType()).isEqualTo(ZnodeType.ZNODE_TYPE_EPHEMERAL);
        assertThat(worker.getStat())
                .isEqualTo(ZnodeStatus.newBuilder()
                        .setCzxid(stat.getCzxid())
                        .setMzxid(stat.getMzxid())
                        .setPzxid(stat.getPzxid())
                        .setCtimeMs(stat.getCtime())
                        .setMtimeMs(stat.getMtime())
                        .setVersion(1)
                        .setEphemeralOwner(client.getSessionId())
                        .build());
        assertThat(get(NARROW, at("/app/missing")).hasNode()).isFalse();
    }

    @Test
    void pagesHoldEachChildOnceAndInOrder() throws Exception {
        client.create("/app/many", "");
        List<String> paths =
                IntStream.range(0, 200).mapToObj(i -> "/app/many/n" + i).toList();
        client.multi(paths.stream()
                .map(path -> Op.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .toList());

        GetZnodeResponse first = get(NARROW, at("/app/many"));
        GetZnodeResponse last = get(NARROW, at("/app/many").setStart(first.getNextStart()));

        List<ZnodeInfo> listed = new ArrayList<>(first.getChildrenList());
        listed.addAll(last.getChildrenList());
        assertThat(listed)
                .extracting(ZnodeInfo::getPath)
                .containsExactlyElementsOf(paths.stream().sorted().toList());
        assertThat(last.getNextStart()).isEmpty();
    }

    @Test
    void aNarrowRoleReadsOnlyWhatThePortAllows() {
        assertThat(get(NARROW, at("/app")).getNode().getData().toStringUtf8()).isEqualTo("data of /app");
        for (String path : List.of("", "/", "/application", "/shared/theirs", "/missing")) {
            assertThatThrownBy(() -> get(NARROW, at(path))).as(path).hasMessageContaining("may not do this");
        }

        GetZnodeResponse shared = get(NARROW, at("/shared"));
        assertThat(shared.getChildrenDenied()).isTrue();
        assertThat(shared.toString()).contains("data of /shared").doesNotContain("theirs");
    }

    @Test
    void anAclHidesANodeFromAllButSuperUsersAndNoCallerSeesAHash() throws Exception {
        ACL ann = new ACL(ZooDefs.Perms.ALL, new Id("digest", "ann:c2VjcmV0"));
        client.create("/app/acl", "");
        // ZooKeeper's client asks the list whether it contains null, which List.of refuses.
        client.create("/app/acl/closed", new byte[1], Arrays.asList(ann), CreateMode.PERSISTENT);
        client.create("/app/acl/closed/open", "visible");
        ZnodeInfo hidden = ZnodeInfo.newBuilder()
                .setPath("/app/acl/closed")
                .setRestricted(true)
                .build();

        GetZnodeResponse closed = get(NARROW, at("/app/acl/closed"));
        assertThat(closed.getNode()).isEqualTo(hidden);
        assertThat(closed.getChildrenList()).isEmpty();
        assertThat(get(NARROW, at("/app/acl")).getChildrenList()).containsExactly(hidden);
        assertThat(get(NARROW, at("/app/acl/closed/open")).getNode().hasData()).isTrue();

        GetZnodeResponse managed = get(ROOT, at("/app/acl/closed"));
        assertThat(managed.getChildrenList()).hasSize(1);
        assertThat(managed.getNode().getAclList())
                .extracting(ZnodeAclEntry::getId)
                .containsExactly("ann:x");
    }

    @Test
    void anotherNamespaceHasNoNodesAndNamesTheTreesOnlyToItsUsers() {
        GetZnodeResponse told = get(ROOT, at("/app").clearNamespace());
        assertThat(told.hasNode()).isFalse();
        assertThat(told.getTreeNamespace()).isEqualTo(NAMESPACE);
        assertThat(told.getPort()).isEqualTo(cluster.node(0).zooKeeperPort());

        assertThat(get("outsider", at("/app").clearNamespace()).toBuilder()
                        .clearHeader()
                        .build())
                .isEqualTo(GetZnodeResponse.getDefaultInstance());
    }

    @Test
    void anInvalidRequestIsExplained() {
        for (String path : List.of("app", "/app/", "/app/../application", "/\0", "/" + "a".repeat(5_000))) {
            assertThatThrownBy(() -> get(ROOT, at(path))).hasMessageContaining("expected: a ZooKeeper path");
        }
        assertThatThrownBy(() -> get(ROOT, at("/").setLimit(501))).hasMessageContaining("limit: 501");
    }

    private static GetZnodeResponse get(String token, GetZnodeRequest.Builder request) {
        return ZnodesGrpc.newBlockingStub(permissions.as(token)).get(request.build());
    }

    private static GetZnodeRequest.Builder at(String path) {
        return GetZnodeRequest.newBuilder().setNamespace(NAMESPACE).setPath(path);
    }

    private static Grant read(String namespace, KeySelector.Builder names) {
        return Grant.newBuilder()
                .setKind(AccessKind.ACCESS_KIND_KEYS)
                .setNamespace(namespace)
                .addActions(AccessAction.ACCESS_ACTION_READ)
                .setNames(names)
                .build();
    }

    private static KeySelector.Builder prefix(String prefix) {
        return KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix));
    }

    private static KeySelector.Builder key(String key) {
        return KeySelector.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }
}
