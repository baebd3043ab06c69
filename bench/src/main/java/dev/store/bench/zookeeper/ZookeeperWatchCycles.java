package dev.store.bench.zookeeper;

import dev.store.bench.load.Operation;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.Watcher;

/** The ZooKeeper watch creation workload: each client adds and removes a persistent watch on its own path. */
final class ZookeeperWatchCycles {
    private static final Watcher NO_OP_WATCHER = event -> {};

    private final SessionPool sessions;

    ZookeeperWatchCycles(SessionPool sessions) {
        this.sessions = sessions;
    }

    void cycle(int client, Operation.Callback done) {
        String path = "/cycle-" + client;
        sessions.of(client)
                .addWatch(
                        path,
                        NO_OP_WATCHER,
                        AddWatchMode.PERSISTENT,
                        (code, asked, context) -> {
                            if (ResultCodes.isOk(code)) {
                                remove(client, path, done);
                            } else {
                                done.failed(ResultCodes.name(code));
                            }
                        },
                        null);
    }

    private void remove(int client, String path, Operation.Callback done) {
        sessions.of(client)
                .removeWatches(
                        path,
                        NO_OP_WATCHER,
                        Watcher.WatcherType.Any,
                        false,
                        (code, asked, context) -> ResultCodes.complete(code, done),
                        null);
    }
}
