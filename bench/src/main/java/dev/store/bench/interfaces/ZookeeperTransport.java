package dev.store.bench.interfaces;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Sends steps of the form {@code OPERATION PATH [DATA]} with ZooKeeper's Java client. Each client has a session. */
final class ZookeeperTransport implements Transport {
    private static final int SESSION_MILLIS = 30_000;
    private static final Watcher IGNORE = _ -> {};

    private final List<ZooKeeper> sessions = new ArrayList<>();

    ZookeeperTransport(List<String> endpoints, int clients) {
        try {
            for (int client = 0; client < clients; client++) {
                sessions.add(new ZooKeeper(endpoints.get(client % endpoints.size()), SESSION_MILLIS, IGNORE));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        return Transport.blocking(() -> Reply.of(call(sessions.get(client), step)));
    }

    /** Returns the size of the data in the response. */
    private static int call(ZooKeeper session, Script.Step step) throws KeeperException, InterruptedException {
        String path = step.path();
        byte[] data = step.body().getBytes(StandardCharsets.UTF_8);
        switch (step.method()) {
            case "GET_DATA" -> {
                return session.getData(path, false, null).length;
            }
            case "GET_CHILDREN" -> {
                return session.getChildren(path, false).stream()
                        .mapToInt(String::length)
                        .sum();
            }
            case "GET_CHILDREN2" -> {
                return session.getChildren(path, false, new Stat()).stream()
                        .mapToInt(String::length)
                        .sum();
            }
            case "EXISTS" -> session.exists(path, false);
            case "GET_ACL" -> session.getACL(path, new Stat());
            case "GET_EPHEMERALS" -> session.getEphemerals(path);
            case "GET_ALL_CHILDREN_NUMBER" -> session.getAllChildrenNumber(path);
            case "MULTI_READ" -> session.multi(List.of(Op.getData(path)));
            case "SYNC" -> session.sync(path);
            case "WHO_AM_I" -> session.whoAmI();
            case "ADD_WATCH" -> session.addWatch(path, IGNORE, AddWatchMode.PERSISTENT);
            case "REMOVE_WATCHES" -> session.removeAllWatches(path, Watcher.WatcherType.Any, false);
            case "CREATE" -> session.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            case "CREATE2" -> session.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, new Stat());
            case "SET_DATA" -> session.setData(path, data, -1);
            case "SET_ACL" -> session.setACL(path, ZooDefs.Ids.OPEN_ACL_UNSAFE, -1);
            case "DELETE" -> session.delete(path, -1);
            case "MULTI" -> session.multi(List.of(Op.check(path, -1), Op.setData(path, data, -1)));
            default -> throw new IllegalArgumentException("operation: " + step.method());
        }
        return 0;
    }

    /** The client needs a tenth of a second to close a session. */
    @Override
    public void close() {
        sessions.stream()
                .map(session -> Transport.blocking(() -> {
                    session.close();
                    return Reply.of(0);
                }))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
