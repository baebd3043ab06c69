package dev.store.server.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's own client, connected to one node. */
public final class ZooKeeperClient extends ZooKeeper {
    private static final int TIMEOUT_MS = 40_000;

    /**
     * Waits for a session. A new cluster closes connections until it has a leader and its feature level. The client then connects
     * again, but fails the requests that it has queued.
     */
    public ZooKeeperClient(TestCluster.Node node) throws IOException {
        super("127.0.0.1:" + node.zooKeeperPort(), TIMEOUT_MS, event -> {});
        TestCluster.await("a ZooKeeper session", () -> getState().isConnected());
    }

    /** Authenticates with a token of Store. */
    public ZooKeeperClient withToken(String token) {
        addAuthInfo("digest", ("store-token:" + token).getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /** Creates a node with the open ACL, and returns its path. */
    public String create(String path, String data, CreateMode mode) throws KeeperException, InterruptedException {
        return create(path, data.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    /** Creates a persistent node with the open ACL. */
    public void create(String path, String data) throws KeeperException, InterruptedException {
        create(path, data, CreateMode.PERSISTENT);
    }

    public String text(String path) throws KeeperException, InterruptedException {
        return new String(getData(path, false, null), StandardCharsets.UTF_8);
    }
}
