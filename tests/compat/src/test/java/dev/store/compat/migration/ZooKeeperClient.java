package dev.store.compat.migration;

import dev.store.harness.Await;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/** ZooKeeper's own client. */
final class ZooKeeperClient implements Client {
    static final ACL OPEN = new ACL(31, new Id("world", "anyone"));
    static final ACL CREATOR = new ACL(31, new Id("auth", ""));

    private final ZooKeeper session;

    ZooKeeperClient(int port, String credential) {
        session = call(() -> new ZooKeeper("127.0.0.1:" + port, 40_000, event -> {}));
        session.addAuthInfo("digest", credential.getBytes(StandardCharsets.UTF_8));
        Await.until(Await.TIMEOUT, "a session", () -> session.getState().isConnected());
    }

    /** Creates a znode without data, and returns its path. */
    String create(String path, CreateMode mode, ACL... acl) {
        return call(() -> session.create(path, null, Arrays.asList(acl), mode));
    }

    /** Derives the ACL from the value, so that ACLs change too. */
    @Override
    public void put(String key, String value) {
        if (call(() -> session.exists(key, false) == null)) {
            create(key, CreateMode.PERSISTENT, OPEN);
        }
        call(() -> session.setData(key, value.getBytes(StandardCharsets.UTF_8), -1));
        call(() -> session.setACL(key, Collections.singletonList(value.hashCode() % 3 == 0 ? CREATOR : OPEN), -1));
    }

    @Override
    public void delete(String key) {
        call(() -> {
            if (session.exists(key, false) != null) {
                session.delete(key, -1);
            }
            return key;
        });
    }

    @Override
    public Map<String, String> read(String prefix) {
        return call(() -> walk(prefix.substring(0, prefix.length() - 1), false));
    }

    @Override
    public String state() {
        return call(() -> walk("/", true)).toString();
    }

    private Map<String, String> walk(String path, boolean withStat) throws KeeperException, InterruptedException {
        Map<String, String> nodes = new TreeMap<>();
        try {
            Stat stat = new Stat();
            String content = Arrays.toString(session.getData(path, false, stat)) + session.getACL(path, stat);
            if (withStat || stat.getEphemeralOwner() == 0) {
                nodes.put(path, withStat ? stat.toString() : content + withoutChildren(stat));
            }
            for (String child : stat.getNumChildren() == 0 ? List.<String>of() : session.getChildren(path, false)) {
                nodes.putAll(walk((path + "/" + child).replace("//", "/"), withStat));
            }
        } catch (KeeperException.NoNodeException e) {
            // The migration has not created the znode yet, or has just deleted it.
        }
        return nodes;
    }

    /** The Stat if all children were deleted, which does not depend on the ephemeral ones that a copy lacks. */
    private static String withoutChildren(Stat stat) {
        return List.of(stat.getCzxid(), stat.getMzxid(), stat.getPzxid(), stat.getCtime(), stat.getMtime()) + " "
                + List.of(stat.getVersion(), stat.getAversion(), stat.getCversion() + stat.getNumChildren());
    }

    private static <T> T call(Callable<T> request) {
        try {
            return request.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        call(() -> session.close(0));
    }
}
