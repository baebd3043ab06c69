package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.harness.Await;
import dev.store.harness.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A backward-compatibility fixture with the records of feature level 10: znodes of every kind, and a session. */
final class ZooKeeperRecords {
    private static final int TIMEOUT_MS = 3_600_000;
    private static final byte[] DIGEST = "alice:password".getBytes(StandardCharsets.UTF_8);

    private final String address;

    /** The id and password of the session, and then one line for each node. */
    private final Path file;

    ZooKeeperRecords(Release release, Node node) {
        address = node.zookeeperEndpoint();
        file = release.directory().resolve("znodes.txt");
    }

    /** Adds the settings of a node that records or opens the fixture. */
    static Map<String, String> settings(Map<String, String> others) {
        Map<String, String> settings = new HashMap<>(others);
        settings.putAll(Map.of("zookeeper.namespace", "tree", "zookeeper.max-session-timeout", "1h"));
        return settings;
    }

    /** The session stays open. */
    void record() throws IOException, KeeperException, InterruptedException {
        ZooKeeper client = connect();
        client.addAuthInfo("digest", DIGEST);
        client.create("/app", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        client.create("/app/gone", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.multi(List.of(
                Op.delete("/app/gone", 0),
                Op.create("/app/lock-", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL),
                Op.setData("/app", new byte[] {1, 2}, 0)));
        client.create("/app/ttl", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1L << 39);
        client.setACL("/app/ttl", ZooDefs.Ids.CREATOR_ALL_ACL, 0);
        List<String> lines = new ArrayList<>(
                List.of(Long.toString(client.getSessionId()), HexFormat.of().formatHex(client.getSessionPasswd())));
        describe(client, "/app", lines);
        Files.write(file, lines);
    }

    /** Checks the records, if the release has them. A restore keeps the nodes, but no client can resume its session. */
    void check(boolean restored) throws IOException, KeeperException, InterruptedException {
        if (!Files.exists(file)) {
            return;
        }
        List<String> recorded = Files.readAllLines(file);
        try (ZooKeeper fresh = connect();
                ZooKeeper resumed = new ZooKeeper(
                        address,
                        TIMEOUT_MS,
                        event -> {},
                        Long.parseLong(recorded.get(0)),
                        HexFormat.of().parseHex(recorded.get(1)))) {
            fresh.addAuthInfo("digest", DIGEST);
            List<String> lines = new ArrayList<>(recorded.subList(0, 2));
            describe(fresh, "/app", lines);
            assertThat(lines).isEqualTo(recorded);
            assertThat(fresh.create("/app/", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL))
                    .isEqualTo("/app/0000000003");
            if (restored) {
                assertThatThrownBy(resumed::getEphemerals).isInstanceOf(KeeperException.SessionExpiredException.class);
            } else {
                assertThat(resumed.getEphemerals()).containsExactly("/app/lock-0000000001");
            }
        }
    }

    /** Waits for a session, because a refused connection would fail the first request. */
    private ZooKeeper connect() throws IOException {
        ZooKeeper client = new ZooKeeper(address, TIMEOUT_MS, event -> {});
        Await.until(Await.TIMEOUT, "a session", () -> client.getState().isConnected());
        return client;
    }

    private static void describe(ZooKeeper client, String path, List<String> lines)
            throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        String data = Arrays.toString(client.getData(path, false, stat));
        lines.add((path + " " + data + " " + stat + client.getACL(path, null)).replace('\n', ' '));
        for (String child : new TreeSet<>(client.getChildren(path, false))) {
            describe(client, path + "/" + child, lines);
        }
    }
}
