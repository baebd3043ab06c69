package dev.store.bench.zookeeper;

import com.google.protobuf.ByteString;
import dev.store.bench.load.FanOutWorkload;
import dev.store.bench.load.Operation;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Opens persistent ZooKeeper watches for the fan-out workload. Each watch has its own session, because a server
 * notifies a session only once per change. An event carries only a path, so each writer has its own znode below the
 * watched one.
 */
final class ZookeeperWatches implements FanOutWorkload.Protocol {
    /** The maximum number of watchers, because each session uses two client threads. */
    static final int MAX_WATCHERS = 1_000;

    private static final String PARENT = "/watched";

    private final List<String> endpoints;
    private final SessionPool writers;
    private final int clients;
    private @Nullable SessionPool watchers;

    ZookeeperWatches(List<String> endpoints, SessionPool writers, int clients) {
        this.endpoints = endpoints;
        this.writers = writers;
        this.clients = clients;
    }

    @Override
    public void watch(int count, FanOutWorkload.WatchListener arrivals) {
        createNodes();
        SessionPool sessions = new SessionPool(endpoints, count);
        watchers = sessions;
        sessions.awaitConnected();
        Watcher watcher = event -> {
            if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
                arrivals.notified(Integer.parseInt(event.getPath().substring(PARENT.length() + 1)));
            } else if (event.getType() == Watcher.Event.EventType.None
                    && event.getState() == Watcher.Event.KeeperState.Disconnected) {
                arrivals.failed("DISCONNECTED");
            }
        };
        for (ZooKeeper session : sessions.all()) {
            session.addWatch(
                    PARENT,
                    watcher,
                    AddWatchMode.PERSISTENT_RECURSIVE,
                    (code, path, context) -> {
                        if (ResultCodes.isOk(code)) {
                            arrivals.opened();
                        } else {
                            arrivals.failed(ResultCodes.name(code));
                        }
                    },
                    null);
        }
    }

    @Override
    public void put(int client, ByteString value, Operation.Callback done) {
        writers.of(client)
                .setData(
                        path(client),
                        value.toByteArray(),
                        -1,
                        (code, path, context, stat) -> ResultCodes.complete(code, done),
                        null);
    }

    @Override
    public void close() {
        SessionPool open = watchers;
        if (open != null) {
            open.close();
        }
    }

    private void createNodes() {
        CountDownLatch created = new CountDownLatch(clients + 1);
        create(PARENT, created);
        for (int client = 0; client < clients; client++) {
            create(path(client), created);
        }
        try {
            if (!created.await(30, TimeUnit.SECONDS)) {
                throw new IllegalStateException("znodes not created after 30 s: " + created.getCount());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while creating znodes", e);
        }
    }

    /** Creates a znode unless an earlier run left it. All requests use one session, so the parent is created first. */
    private void create(String path, CountDownLatch created) {
        writers.of(0)
                .create(
                        path,
                        new byte[0],
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (code, asked, context, name) -> {
                            if (ResultCodes.isOk(code) || code == KeeperException.Code.NODEEXISTS.intValue()) {
                                created.countDown();
                            }
                        },
                        null);
    }

    private static String path(int client) {
        return PARENT + "/" + client;
    }
}
