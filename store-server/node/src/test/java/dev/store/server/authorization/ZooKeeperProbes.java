package dev.store.server.authorization;

import dev.store.server.testing.ZooKeeperClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.Stat;

/** Sends every ZooKeeper operation for paths in and above another tenant's subtree, and collects what the client learns. */
final class ZooKeeperProbes {
    private static final String THEIRS = "/" + OtherTenantData.THEIRS;

    private final ZooKeeperClient client;
    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private final Watcher watcher = event -> received.add(String.valueOf(event.getPath()));

    ZooKeeperProbes(ZooKeeperClient client) {
        this.client = client;
    }

    /** Creates the other tenant's nodes. */
    static void createData(ZooKeeperClient owner, String marker) throws Exception {
        owner.create(THEIRS, marker);
        owner.create(THEIRS + "/" + marker, marker, CreateMode.EPHEMERAL);
        owner.create("/" + marker, marker);
    }

    /** Changes them, which triggers the watches. */
    static void update(ZooKeeperClient owner, String marker) throws Exception {
        owner.setData(THEIRS + "/" + marker, new byte[0], -1);
        owner.create(THEIRS + "/" + marker + "-", "", CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    void callEverything() {
        for (String path : List.of("/", THEIRS, THEIRS + "/new")) {
            call(() -> new String(client.getData(path, watcher, null), StandardCharsets.UTF_8));
            call(() -> client.exists(path, watcher));
            call(() -> client.getChildren(path, watcher));
            call(() -> client.getChildren(path, watcher, new Stat()));
            call(() -> client.getACL(path, null));
            call(() -> client.getEphemerals(path));
            call(() -> ((OpResult.GetChildrenResult)
                            client.multi(List.of(Op.getChildren(path))).get(0))
                    .getChildren());
            call(() -> client.create(path, "", CreateMode.PERSISTENT));
            call(() -> client.create(path, "", CreateMode.EPHEMERAL_SEQUENTIAL));
            call(() -> client.setData(path, null, -1));
            call(() -> client.setACL(path, ZooDefs.Ids.READ_ACL_UNSAFE, -1));
            call(() -> client.multi(List.of(Op.check("/", -1), Op.setData(path, null, -1))));
            call(() -> client.multi(List.of(Op.delete(path, -1))));
            call(() -> {
                client.addWatch(path, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
                return "";
            });
        }
    }

    private void call(Callable<?> request) {
        try {
            received.add(String.valueOf(request.call()));
        } catch (KeeperException | ClassCastException e) {
            // The cast fails for an error in a multi.
            received.add(e.toString());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Returns and clears the responses and events so far. The events of earlier writes precede the callback. */
    List<String> drain() {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        client.exists("/", false, (code, path, context, stat) -> done.complete(code), null);
        done.join();
        List<String> all = List.copyOf(received);
        received.clear();
        return all;
    }
}
