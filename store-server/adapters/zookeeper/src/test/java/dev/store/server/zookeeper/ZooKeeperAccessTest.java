package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.contentOf;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.Grant;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Quota;
import dev.store.api.v1.QuotasGrpc;
import dev.store.api.v1.SetQuotaRequest;
import dev.store.raft.keyspace.znode.ZnodeError;
import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCa;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import io.netty.pkitesting.X509Bundle;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Store's access control, TLS, quotas and audit log on the ZooKeeper port. */
@Timeout(120)
@Tag("slow")
class ZooKeeperAccessTest {
    private static final int LONG_MS = 40_000;

    private static Path audit;
    private static TestCa ca;
    private static TestCluster cluster;
    private static TestCluster.Node node;
    private static TestAccessControl permissions;
    private static ZooKeeperClient root;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        audit = directory.resolve("audit.json");
        ca = new TestCa(directory, "ca");
        ca.write("node", "CN=n1", List.of("n1.member.store"));
        Map<String, String> settings = ca.settings("node", "accept");
        settings.putAll(Map.of(
                "zookeeper.listen", TestCluster.OWN_PORT,
                "zookeeper.namespace", "zk",
                "tls.client-certificates", "optional",
                "audit.file", audit.toString(),
                "audit.changes", "true"));
        cluster = TestCluster.start(directory.resolve("data"), 1, settings);
        node = cluster.node(0);
        permissions = TestAccessControl.enforce(node)
                .role(
                        "shop",
                        Grant.newBuilder()
                                .setNamespace("zk")
                                .setKind(AccessKind.ACCESS_KIND_KEYS)
                                .addActions(AccessAction.ACCESS_ACTION_READ)
                                .addActions(AccessAction.ACCESS_ACTION_WRITE)
                                .setNames(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8("/teams/shop/")))
                                .build())
                .token("shop", "shop");
        root = as("root");
        root.create("/teams", "");
        try (ZooKeeperClient shop = as("shop")) {
            shop.create("/teams/shop", "");
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        root.close();
        cluster.close();
    }

    private static ZooKeeperClient as(String token) throws IOException {
        return new ZooKeeperClient(node).withToken(TestAccessControl.secret(token));
    }

    private static int authenticate(RawConnection raw, String token) throws IOException {
        byte[] digest = ("store-token:" + TestAccessControl.secret(token)).getBytes(StandardCharsets.UTF_8);
        return raw.call(ZooDefs.OpCode.auth, new AuthPacket(0, "digest", digest))
                .getErr();
    }

    private static void limit(Quota.Builder quota) {
        var _ = QuotasGrpc.newBlockingStub(permissions.as("root"))
                .setQuota(SetQuotaRequest.newBuilder()
                        .setNamespace("zk")
                        .setQuota(quota)
                        .build());
    }

    @Test
    void aGrantCoversItsSubtreeAndTheExistenceOfItsAncestors() throws Exception {
        try (ZooKeeperClient shop = as("shop")) {
            assertThat(shop.exists("/teams", false)).isNotNull();
            assertThat(shop.create("/teams/shop/lock-", "", CreateMode.EPHEMERAL_SEQUENTIAL))
                    .startsWith("/teams/shop/lock-0");
            assertThat(shop.getChildren("/teams/shop", false)).isNotEmpty();
            assertThat(shop.getConfig(false, null)).isEmpty();

            for (ThrowingCallable denied : List.<ThrowingCallable>of(
                    () -> shop.text("/teams"),
                    () -> shop.getChildren("/teams", false),
                    () -> shop.exists("/teams/shopping", false),
                    () -> shop.addWatch("/teams/shopping", AddWatchMode.PERSISTENT),
                    () -> shop.create("/teams/shopping", ""),
                    () -> shop.create("/teams/shop", "", CreateMode.PERSISTENT_SEQUENTIAL))) {
                assertThatThrownBy(denied).isInstanceOf(KeeperException.NoAuthException.class);
            }
        }
    }

    @Test
    void aSessionIsStoredOnlyOnceItsClientHasAPermission() throws Exception {
        try (RawConnection raw = RawConnection.to(node)) {
            long session = raw.open(LONG_MS).getSessionId();
            ExistsRequest exists = new ExistsRequest("/", false);

            assertThat(raw.call(ZooDefs.OpCode.exists, exists).getErr()).isEqualTo(ZnodeError.NO_AUTH.code());
            assertThat(raw.call(ZooDefs.OpCode.multi, new MultiOperationRecord())
                            .getZxid())
                    .isZero();
            assertThat(node.server().replica().lease(session)).isEmpty();

            assertThat(authenticate(raw, "shop")).isZero();
            assertThat(node.server().replica().lease(session)).isPresent();
            assertThat(raw.call(ZooDefs.OpCode.exists, exists).getErr()).isZero();
        }
    }

    @Test
    void aRevokedTokenGetsNoFurtherEventAndLosesItsSession() throws Exception {
        permissions.token("brief", "shop");
        try (RawConnection raw = RawConnection.to(node);
                RawConnection next = RawConnection.to(node);
                RawConnection last = RawConnection.to(node)) {
            ConnectResponse session = raw.open(LONG_MS);
            authenticate(raw, "brief");
            raw.call(ZooDefs.OpCode.exists, new ExistsRequest("/teams/shop/later", true));

            permissions.revoke("brief");
            root.create("/teams/shop/later", "");

            assertThatThrownBy(raw::receive).isInstanceOf(EOFException.class);
            next.resume(session);
            assertThat(authenticate(next, "brief")).isEqualTo(ZnodeError.AUTH_FAILED.code());
            next.awaitClose();
            assertThat(last.resume(session).getTimeOut())
                    .as("a further handshake cannot renew the session")
                    .isZero();
        }
    }

    @Test
    void aWatchWhosePermissionIsLostClosesItsConnectionAndTriggersWhenItIsBack() throws Exception {
        permissions.token("moody", "shop");
        String path = "/teams/shop/awaited";
        SetWatches watches = new SetWatches(0, List.of(), List.of(path), List.of());
        try (RawConnection first = RawConnection.to(node);
                RawConnection denied = RawConnection.to(node);
                RawConnection allowed = RawConnection.to(node)) {
            ConnectResponse session = first.open(LONG_MS);
            authenticate(first, "moody");
            first.call(ZooDefs.OpCode.exists, new ExistsRequest(path, true));

            permissions.token("moody");
            root.create(path, "");

            assertThatThrownBy(first::receive).isInstanceOf(EOFException.class);
            denied.resume(session);
            authenticate(denied, "moody");
            assertThatThrownBy(() -> denied.call(ZooDefs.OpCode.setWatches, watches))
                    .isInstanceOf(EOFException.class);
            permissions.token("moody", "shop");
            allowed.resume(session);
            authenticate(allowed, "moody");
            allowed.call(ZooDefs.OpCode.setWatches, watches);
            assertThat(allowed.body(new WatcherEvent()).getPath()).isEqualTo(path);
        }
    }

    @Test
    void aCertificateNamesAUserAndAnAclIdentityFromWhichOnlyManageIsExempt() throws Exception {
        permissions.user("carol", "shop");
        X509Bundle carol = ca.issue("CN=carol", builder -> builder);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                carol.toKeyManagerFactory().getKeyManagers(),
                ca.ca().toTrustManagerFactory().getTrustManagers(),
                null);
        String path = "/teams/shop/private";
        try (RawConnection raw =
                        new RawConnection(tls.getSocketFactory().createSocket("127.0.0.1", node.zooKeeperPort()));
                ZooKeeperClient shop = as("shop")) {
            raw.open(LONG_MS);
            raw.call(ZooDefs.OpCode.create, new CreateRequest(path, new byte[100_000], ZooDefs.Ids.CREATOR_ALL_ACL, 0));

            assertThat(raw.call(ZooDefs.OpCode.getData, new GetDataRequest(path, false))
                            .getErr())
                    .isZero();
            assertThat(raw.body(new GetDataResponse()).getData()).hasSize(100_000);
            assertThatThrownBy(() -> shop.text(path)).isInstanceOf(KeeperException.NoAuthException.class);
            assertThatThrownBy(() -> shop.setData(path, null, -1)).isInstanceOf(KeeperException.NoAuthException.class);
            assertThat(root.getACL(path, null)).containsExactly(new ACL(ZooDefs.Perms.ALL, new Id("x509", "CN=carol")));
            assertThat(root.setData(path, null, -1).getVersion()).isEqualTo(1);
        }
    }

    @Test
    void aTokensAclsPassToTokensWithAllItsRolesAndToNoOthers() throws Exception {
        permissions
                .role("cart")
                .role("till")
                .token("cart1", "cart", "shop")
                .token("cart2", "cart", "reader", "shop")
                .token("till", "shop", "till");
        try (ZooKeeperClient first = as("cart1")) {
            first.create("/teams/shop/auth", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            first.create(
                    "/teams/shop/computed",
                    null,
                    only("store-token:" + TestAccessControl.secret("cart1")),
                    CreateMode.PERSISTENT);
        }
        permissions.revoke("cart1");
        root.setACL("/teams/shop/auth", root.getACL("/teams/shop/auth", null), -1);

        try (ZooKeeperClient second = as("cart2");
                ZooKeeperClient other = as("till")) {
            second.create("/teams/shop/copied", null, second.getACL("/teams/shop/auth", null), CreateMode.PERSISTENT);
            for (String path : List.of("/teams/shop/auth", "/teams/shop/computed", "/teams/shop/copied")) {
                assertOnlyFirstHasAccess(second, other, path);
            }
        }
    }

    @Test
    void aTokenWithMoreRolesEditsAnAclWithoutLockingItsCreatorOut() throws Exception {
        permissions
                .role("stock")
                .role("support")
                .token("stock", "stock", "shop")
                .token("support", "stock", "shop", "support");
        try (ZooKeeperClient creator = as("stock");
                ZooKeeperClient editor = as("support")) {
            String path =
                    creator.create("/teams/shop/edited", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            editor.sync(path);
            editor.setACL(path, editor.getACL(path, null), 0);

            assertThat(creator.setData(path, null, 0).getVersion()).isOne();
            assertThat(editor.getACL(path, null)).hasSize(2);
        }
    }

    @Test
    void aBuiltInRoleSharesNoAclsButTheNameOfATokenDoes() throws Exception {
        permissions.token("writer1", "writer").token("writer2", "writer");
        // The appended digest gives this client another credential, and so another hash.
        try (ZooKeeperClient first = as("writer1:any:thing");
                ZooKeeperClient second = as("writer1");
                ZooKeeperClient other = as("writer2")) {
            first.create("/written", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);

            assertOnlyFirstHasAccess(second, other, "/written");
        }
    }

    @Test
    void oneCredentialHoldsATokenAndAnEarlierDigest() throws Exception {
        for (String earlier : List.of("app:pass:word", "store-token:revoked")) {
            String path = root.create("/teams/shop/migrated", null, only(earlier), CreateMode.PERSISTENT_SEQUENTIAL);
            try (ZooKeeperClient right = as("shop:" + earlier);
                    ZooKeeperClient wrong = as("shop:" + earlier + "?")) {
                assertOnlyFirstHasAccess(right, wrong, path);
            }
        }
    }

    private static List<ACL> only(String credential) throws Exception {
        return new ArrayList<>(List.of(
                new ACL(ZooDefs.Perms.ALL, new Id("digest", DigestAuthenticationProvider.generateDigest(credential)))));
    }

    private static void assertOnlyFirstHasAccess(ZooKeeperClient allowed, ZooKeeperClient denied, String path)
            throws Exception {
        allowed.setData(path, new byte[0], -1);
        assertThat(allowed.text(path)).isEmpty();
        assertThatThrownBy(() -> denied.text(path)).isInstanceOf(KeeperException.NoAuthException.class);
        assertThatThrownBy(() -> denied.setData(path, null, -1)).isInstanceOf(KeeperException.NoAuthException.class);
    }

    @Test
    void theProbesOfAStartingClientGetTheirUsualErrorsAndRevealNothing() throws Exception {
        root.create("/keeper", "");
        root.create("/keeper/theirs", "secret");
        try (ZooKeeperClient shop = as("shop")) {
            assertThatThrownBy(() -> shop.create("/teams", "")).isInstanceOf(KeeperException.NodeExistsException.class);
            for (String path : List.of("/keeper/feature_flags", "/keeper/theirs")) {
                assertThatThrownBy(() -> shop.text(path)).isInstanceOf(KeeperException.NoNodeException.class);
                assertThatThrownBy(() -> shop.create(path, "")).isInstanceOf(KeeperException.NoAuthException.class);
            }
        }
        assertThat(root.text("/keeper/theirs")).isEqualTo("secret");
    }

    @Test
    void noTlsRecordHoldsMoreThanOneFrame() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, ca.ca().toTrustManagerFactory().getTrustManagers(), null);
        Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", node.zooKeeperPort());
        try (RawConnection raw = new RawConnection(socket)) {
            raw.open(LONG_MS);
            authenticate(raw, "shop");
            ByteString ping = ByteString.copyFrom(RawConnection.frame(new RequestHeader(-2, ZooDefs.OpCode.ping)));
            raw.write(ByteString.copyFrom(Collections.nCopies(10, ping)).toByteArray());
            for (int i = 0; i < 10; i++) {
                // Each read of a TLS socket returns one record.
                assertThat(socket.getInputStream().read(new byte[1_000]))
                        .isEqualTo(RawConnection.frame(new ReplyHeader()).length);
            }
        }
    }

    @Test
    void overQuotaOnlyRequestsThatAddSomethingFail() throws Exception {
        try (ZooKeeperClient shop = as("shop")) {
            shop.create("/teams/shop/full", "12345");
            shop.create("/teams/shop/spare", "");
            shop.create("/teams/shop/todo", "12345");
            limit(Quota.newBuilder().setKeys(1).setBytes(1).setWatches(1));
            // The usage is counted in the background.
            TestCluster.await(
                    "the quota",
                    () -> isRefused(() -> shop.create("/teams/shop/q", "", CreateMode.EPHEMERAL_SEQUENTIAL)));

            assertThat(isRefused(() -> shop.setData("/teams/shop/full", new byte[6], -1)))
                    .isTrue();
            assertThat(shop.setData("/teams/shop/full", new byte[5], -1).getVersion())
                    .isEqualTo(1);
            assertThatThrownBy(() -> shop.create("/teams/shop/full", ""))
                    .isInstanceOf(KeeperException.NodeExistsException.class);
            shop.multi(List.of(
                    Op.create("/teams/shop/done", new byte[5], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                    Op.delete("/teams/shop/todo", -1)));
            shop.exists("/teams/shop/full", true);
            assertThat(isRefused(() -> shop.exists("/teams/shop/spare", true))).isTrue();
            shop.delete("/teams/shop/full", -1);
            assertThat(shop.exists("/teams/shop/spare", true))
                    .as("the watch that triggered is free")
                    .isNotNull();

            BlockingQueue<Integer> codes = new LinkedBlockingQueue<>();
            for (int i = 0; i < 3; i++) {
                shop.setData(
                        "/teams/shop/spare", new byte[1], -1, (code, path, context, stat) -> codes.add(code), null);
            }
            shop.delete("/teams/shop/spare", -1, (code, path, context) -> codes.add(code), null);
            assertThat(List.of(codes.take(), codes.take(), codes.take(), codes.take()))
                    .containsExactly(-125, -125, -125, 0);
        } finally {
            limit(Quota.newBuilder());
        }
    }

    private static boolean isRefused(ThrowingCallable request) {
        return catchThrowable(request) instanceof KeeperException.QuotaExceededException;
    }

    @Test
    void theAuditLogHasThePathsOfWritesAndDenialsButNoDataOrCredential() throws Exception {
        try (ZooKeeperClient shop = as("shop")) {
            assertThatThrownBy(() -> shop.delete("/teams/forbidden", -1)).isInstanceOf(KeeperException.class);
            shop.create(
                    "/teams/shop/audited",
                    "confidential".getBytes(StandardCharsets.UTF_8),
                    new ArrayList<>(List.of(new ACL(1, new Id("digest", "user:confidential")))),
                    CreateMode.PERSISTENT);
        }

        awaitAuditOf("/teams/shop/audited");
        assertThat(contentOf(audit.toFile()))
                .containsPattern("token:shop.*zookeeper.delete.*/teams/forbidden")
                .containsPattern("token:shop.*zookeeper.create.*/teams/shop/audited")
                .doesNotContain("confidential", TestAccessControl.secret("shop"));
    }

    @Test
    void aWriteIsAuditedEvenIfItsClientHasLeft() throws Exception {
        try (RawConnection raw = RawConnection.to(node)) {
            raw.open(LONG_MS);
            authenticate(raw, "shop");
            raw.call(ZooDefs.OpCode.ping);
            raw.send(ZooDefs.OpCode.create, RawConnection.create("/teams/shop/fled", CreateMode.PERSISTENT));
        }

        awaitAuditOf("/teams/shop/fled");
    }

    private static void awaitAuditOf(String path) {
        TestCluster.await(
                "the line",
                () -> audit.toFile().exists() && contentOf(audit.toFile()).contains(path));
    }

    @Test
    void anAnonymousProbeLearnsOnlyTheRole() throws IOException {
        assertThat(RawConnection.ask(node, "ruok")).isEqualTo("imok");
        assertThat(RawConnection.ask(node, "srvr").lines()).hasSize(2).contains("Mode: standalone");
        assertThat(RawConnection.ask(node, "mntr")).startsWith("mntr is not executed");
    }

    @Test
    void aRefusedSchemeAfterAValidTokenLeavesTheSessionResumable() throws IOException {
        try (RawConnection raw = RawConnection.to(node);
                RawConnection next = RawConnection.to(node)) {
            ConnectResponse session = raw.open(LONG_MS);
            assertThat(authenticate(raw, "shop")).isZero();
            assertThat(raw.call(ZooDefs.OpCode.auth, new AuthPacket(0, "unknown", new byte[1]))
                            .getErr())
                    .isEqualTo(ZnodeError.AUTH_FAILED.code());
            raw.awaitClose();
            assertThat(next.resume(session).getTimeOut()).isEqualTo(LONG_MS);
        }
    }
}
