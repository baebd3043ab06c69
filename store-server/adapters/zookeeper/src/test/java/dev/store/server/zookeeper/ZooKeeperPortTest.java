package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.Limits;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bad input, slow clients and pipelining on one node. The differential tests compare results with ZooKeeper's. */
@Timeout(120)
class ZooKeeperPortTest {
    private static final int LONG_MS = 40_000;

    private static TestCluster cluster;
    private static TestCluster.Node node;
    private static ZooKeeperClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(
                directory,
                1,
                Map.of(
                        "zookeeper.listen", TestCluster.OWN_PORT,
                        "zookeeper.min-session-timeout", "1s",
                        "zookeeper.container-check-interval", "100ms"));
        node = cluster.node(0);
        client = new ZooKeeperClient(node);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        client.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Too long, negative and empty frames.
                "00100000",
                "7fffffff",
                "ffffffff",
                "00000000",
                // A getData whose path claims 2 GB, or a negative length; a create whose ACL claims 2 billion entries.
                "0000000c00000001000000047fffffff",
                "0000000c0000000100000004fffffff0",
                "000000160000000100000001000000022f61ffffffff7fffffff"
            })
    void aMalformedFrameClosesOnlyItsConnectionAndKeepsItsSession(String hex) throws Exception {
        try (RawConnection greeted = RawConnection.to(node);
                RawConnection fresh = RawConnection.to(node);
                RawConnection next = RawConnection.to(node)) {
            ConnectResponse session = greeted.open(LONG_MS);
            for (RawConnection connection : List.of(greeted, fresh)) {
                connection.write(HexFormat.of().parseHex(hex));
                connection.awaitClose();
            }

            assertThat(next.resume(session).getSessionId()).isEqualTo(session.getSessionId());
            assertThat(client.exists("/", false)).isNotNull();
        }
    }

    @Test
    void pipelinedRequestsTakeEffectAndAreAnsweredInOrder() throws Exception {
        client.create("/pipeline", "");
        try (RawConnection raw = RawConnection.to(node)) {
            raw.open(LONG_MS);
            for (int i = 0; i < 600; i++) {
                raw.send(ZooDefs.OpCode.create, RawConnection.create("/pipeline/", CreateMode.EPHEMERAL_SEQUENTIAL));
                if (i % 300 == 7) {
                    raw.send(ZooDefs.OpCode.exists, new ExistsRequest("/pipeline", false));
                }
            }
            int xid = 0;
            for (int i = 0; i < 600; i++) {
                assertThat(raw.receive().getXid()).isEqualTo(++xid);
                assertThat(raw.body(new CreateResponse()).getPath()).isEqualTo("/pipeline/%010d".formatted(i));
                if (i % 300 == 7) {
                    assertThat(raw.receive().getXid()).isEqualTo(++xid);
                    assertThat(raw.body(new Stat()).getNumChildren()).isEqualTo(i + 1);
                }
            }
        }
    }

    @Test
    void aClientThatStopsReadingHoldsUpNoOtherAndLosesNothing() throws Exception {
        String data = "x".repeat(1_000_000);
        client.create("/slow", data);
        try (RawConnection stalled = RawConnection.to(node)) {
            stalled.open(LONG_MS);
            stalled.call(ZooDefs.OpCode.addWatch, new AddWatchRequest("/slow", AddWatchMode.PERSISTENT.getMode()));
            for (int i = 0; i < 50; i++) {
                stalled.send(ZooDefs.OpCode.getData, new GetDataRequest("/slow", false));
            }

            for (int i = 0; i < 20; i++) {
                client.create("/slow/" + i, "");
            }
            assertThat(client.text("/slow")).isEqualTo(data);

            int events = 0;
            for (int i = 0; i < 70; i++) {
                events += stalled.receive().getXid() == -1 ? 1 : 0;
            }
            assertThat(events).isEqualTo(20);
        }
    }

    @Test
    void theResponseToAPipelinedWriteComesBetweenItsEventAndTheNext() throws Exception {
        client.create("/between", "");
        try (RawConnection raw = RawConnection.to(node)) {
            raw.open(LONG_MS);
            raw.call(ZooDefs.OpCode.addWatch, new AddWatchRequest("/between", AddWatchMode.PERSISTENT.getMode()));
            for (int i = 0; i < 50; i++) {
                raw.send(ZooDefs.OpCode.setData, new SetDataRequest("/between", new byte[0], i));
            }
            for (int i = 0; i < 50; i++) {
                ReplyHeader event = raw.receive();
                assertThat(event.getXid()).isEqualTo(-1);
                assertThat(raw.receive()).isEqualTo(new ReplyHeader(i + 2, event.getZxid(), 0));
            }
        }
    }

    @Test
    void aPathOverTheLimitSetsNoWatch() {
        assertThatThrownBy(() -> client.exists("/" + "x".repeat(Limits.ZNODE_PATH_BYTES), true))
                .isInstanceOf(KeeperException.BadArgumentsException.class);
    }

    @Test
    void theCountOfDescendantsFollowsAMultiThatReplacesASubtree() throws Exception {
        for (String path : List.of("/count", "/count/a", "/count/a/b", "/count/a/b/c", "/count/d", "/count/d/e")) {
            client.create(path, "");
        }

        client.multi(List.of(
                Op.delete("/count/a/b/c", 0),
                Op.delete("/count/a/b", 0),
                Op.delete("/count/a", 0),
                Op.delete("/count/d/e", 0),
                Op.delete("/count/d", 0),
                Op.create("/count/d", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));

        assertThat(client.getAllChildrenNumber("/count")).isEqualTo(1);
    }

    @Test
    void aSilentSessionExpiresAndLosesItsConnectionAndNodes() throws Exception {
        try (RawConnection silent = RawConnection.to(node);
                RawConnection next = RawConnection.to(node)) {
            ConnectResponse session = silent.open(1_000);
            silent.send(ZooDefs.OpCode.create, RawConnection.create("/silent", CreateMode.EPHEMERAL));

            silent.awaitClose();

            TestCluster.await(
                    "the expiry",
                    () -> node.server().replica().lease(session.getSessionId()).isEmpty());
            assertThat(next.resume(session).getTimeOut()).isZero();
            client.sync("/");
            assertThat(client.exists("/silent", false)).isNull();
        }
    }

    @Test
    void theLeaderDeletesUsedContainersAndExpiredTtlNodes() throws Exception {
        client.create("/reaped", "");
        client.create("/reaped/unused", "", CreateMode.CONTAINER);
        client.create("/reaped/used", "", CreateMode.CONTAINER);
        client.create("/reaped/used/child", "");
        BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
        client.addWatch("/reaped", events::add, AddWatchMode.PERSISTENT_RECURSIVE);

        client.delete("/reaped/used/child", -1);
        client.create("/reaped/ttl", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1);

        // Three deletions and one creation.
        for (int i = 0; i < 4; i++) {
            events.take();
        }
        assertThat(client.getChildren("/reaped", false)).containsExactly("unused");
    }

    @Test
    void probesGetTheirFourLetterWords() throws Exception {
        assertThat(RawConnection.ask(node, "ruok")).isEqualTo("imok");
        assertThat(RawConnection.ask(node, "srvr\n")).contains("Mode: standalone\n", "Node count: ");
        assertThat(RawConnection.ask(node, "mntr")).contains("zk_server_state\tstandalone\n");
        assertThat(RawConnection.ask(node, "dump")).startsWith("dump is not executed");
    }

    @Test
    void aClientKeepsItsZxidUntilTheLastPartOfItsWatchesIsSet() throws Exception {
        List<String> many = IntStream.range(0, 128)
                .mapToObj(i -> "/" + i + "x".repeat(1_000))
                .toList();
        try (RawConnection raw = RawConnection.to(node)) {
            raw.open(LONG_MS);
            assertThat(raw.call(ZooDefs.OpCode.setWatches, new SetWatches(0, List.of(), many, List.of())))
                    .isEqualTo(new ReplyHeader(1, 0, 0));
            SetWatches last = new SetWatches(0, List.of(), List.of("/last"), List.of());
            assertThat(raw.call(ZooDefs.OpCode.setWatches, last).getZxid()).isPositive();
        }
    }

    @Test
    void setWatchesDoesNotRevealANodeThatItsAclHides() throws Exception {
        CreateRequest create = RawConnection.create("/hidden", CreateMode.EPHEMERAL);
        create.setAcl(List.of(new ACL(ZooDefs.Perms.WRITE, ZooDefs.Ids.ANYONE_ID_UNSAFE)));
        List<String> paths = List.of("/hidden");
        try (RawConnection raw = RawConnection.to(node)) {
            raw.open(LONG_MS);
            assertThat(raw.call(ZooDefs.OpCode.create, create).getErr()).isZero();

            // An event would precede the response, and has the xid -1.
            assertThat(raw.call(ZooDefs.OpCode.setWatches, new SetWatches(0, paths, paths, paths))
                            .getXid())
                    .isPositive();
        }
    }
}
