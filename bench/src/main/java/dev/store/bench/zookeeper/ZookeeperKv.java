package dev.store.bench.zookeeper;

import dev.store.bench.load.DataGenerator;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Operation;
import dev.store.bench.load.Preload;
import dev.store.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** The ZooKeeper key-value operations. Each key is a znode below the root. */
final class ZookeeperKv {
    private final SessionPool sessions;
    private final LoadSettings settings;
    private final DataGenerator data;

    ZookeeperKv(SessionPool sessions, LoadSettings settings) {
        this.sessions = sessions;
        this.settings = settings;
        this.data = new DataGenerator(settings);
    }

    /** Returns a workload that sets the data of znodes. It first creates them if they do not exist. */
    Workload put(String name) {
        Workload puts = Workload.of(
                name,
                (client, done) -> sessions.of(client)
                        .setData(
                                nextPath(),
                                data.value().toByteArray(),
                                -1,
                                (code, path, context, stat) -> ResultCodes.complete(code, done),
                                null));
        return new Workload() {
            @Override
            public String name() {
                return puts.name();
            }

            @Override
            public void prepare() {
                if (!exists(path(settings.keySpace() - 1))) {
                    preload();
                }
            }

            @Override
            public Operation operation() {
                return puts.operation();
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Reads from the connected server. With {@code upToDate}, a preceding {@code sync} makes the read at least as new
     * as the request.
     */
    Operation get(boolean upToDate) {
        return (client, done) -> {
            ZooKeeper handle = sessions.of(client);
            String key = nextPath();
            if (upToDate) {
                // A session's requests are processed in order, so there is no need to wait for the sync.
                handle.sync(key, (code, path, context) -> {}, null);
            }
            AsyncCallback.DataCallback read = (code, path, context, bytes, stat) -> ResultCodes.complete(code, done);
            handle.getData(key, false, read, null);
        };
    }

    /** Creates all znodes. */
    void preload() {
        Preload.run(settings.keySpace(), this::createAll);
    }

    private CompletableFuture<?> createAll(long first, long last) {
        List<Op> creations = new ArrayList<>();
        for (long i = first; i < last; i++) {
            creations.add(
                    Op.create(path(i), data.value().toByteArray(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        }
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        sessions.of((int) (first % 997))
                .multi(
                        creations,
                        (code, path, context, outcomes) -> {
                            if (ResultCodes.isOk(code)) {
                                created.complete(true);
                            } else {
                                created.completeExceptionally(new IllegalStateException(
                                        "multi: " + ResultCodes.name(code) + " (expected: OK)"));
                            }
                        },
                        null);
        return created;
    }

    private boolean exists(String path) {
        try {
            return sessions.of(0).exists(path, false) != null;
        } catch (KeeperException e) {
            throw new IllegalStateException("cannot check the existence of " + path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while checking for keys", e);
        }
    }

    private String nextPath() {
        return path(data.nextNumber());
    }

    private static String path(long number) {
        return "/k" + number;
    }
}
