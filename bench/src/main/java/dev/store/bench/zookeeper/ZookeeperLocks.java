package dev.store.bench.zookeeper;

import dev.store.bench.load.LatencyRecorder;
import dev.store.bench.load.LockGrantTimer;
import dev.store.bench.load.Operation;
import dev.store.bench.load.Workload;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * ZooKeeper's lock recipe. Each contender creates an ephemeral sequential znode. The lowest one holds the lock, and
 * every other contender watches its predecessor.
 */
final class ZookeeperLocks implements Workload {
    private final SessionPool sessions;
    private final int clients;
    private final boolean contended;
    private final LockGrantTimer grantTimer;

    ZookeeperLocks(SessionPool sessions, int clients, boolean contended, LatencyRecorder timings) {
        this.sessions = sessions;
        this.clients = clients;
        this.contended = contended;
        this.grantTimer = new LockGrantTimer(timings, contended);
    }

    @Override
    public String name() {
        return contended ? "lock-contended" : "lock";
    }

    @Override
    public void prepare() {
        for (int client = 0; client < clients; client++) {
            try {
                sessions.of(0).create(parent(client), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException e) {
                // Another client or an earlier run created it.
            } catch (KeeperException e) {
                throw new IllegalStateException("cannot create " + parent(client), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while creating znodes", e);
            }
        }
    }

    @Override
    public Operation operation() {
        return (client, done) -> {
            Attempt attempt = new Attempt(sessions.of(client), parent(client), System.nanoTime(), done);
            attempt.enter();
        };
    }

    @Override
    public void close() {}

    private String parent(int client) {
        return contended ? "/lock-one" : "/lock-" + client;
    }

    /** One lock and unlock cycle of a client. */
    private final class Attempt {
        private final ZooKeeper handle;
        private final String parent;
        private final long requestedNanos;
        private final Operation.Callback done;

        Attempt(ZooKeeper handle, String parent, long requestedNanos, Operation.Callback done) {
            this.handle = handle;
            this.parent = parent;
            this.requestedNanos = requestedNanos;
            this.done = done;
        }

        void enter() {
            handle.create(
                    parent + "/n-",
                    new byte[0],
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.EPHEMERAL_SEQUENTIAL,
                    (code, path, context, name) -> {
                        if (ResultCodes.isOk(code)) {
                            listContenders(name);
                        } else {
                            done.failed(ResultCodes.name(code));
                        }
                    },
                    null);
        }

        private void listContenders(String own) {
            handle.getChildren(
                    parent,
                    false,
                    (code, path, context, children) -> {
                        if (ResultCodes.isOk(code)) {
                            holdOrWait(own, children);
                        } else {
                            done.failed(ResultCodes.name(code));
                        }
                    },
                    null);
        }

        private void holdOrWait(String own, List<String> children) {
            String name = own.substring(parent.length() + 1);
            String before = children.stream()
                    .filter(child -> child.compareTo(name) < 0)
                    .max(String::compareTo)
                    .orElse("");
            if (before.isEmpty()) {
                grantTimer.granted(requestedNanos);
                grantTimer.releasing();
                handle.delete(own, -1, (code, path, context) -> ResultCodes.complete(code, done), null);
                return;
            }
            Watcher watcher = event -> {
                if (event.getType() == Watcher.Event.EventType.NodeDeleted) {
                    listContenders(own);
                }
            };
            handle.exists(
                    parent + "/" + before,
                    watcher,
                    (code, path, context, stat) -> {
                        // The predecessor is already gone. Its watch would fire only if it were created again, which
                        // never happens.
                        if (code == KeeperException.Code.NONODE.intValue()) {
                            listContenders(own);
                        } else if (!ResultCodes.isOk(code)) {
                            done.failed(ResultCodes.name(code));
                        }
                    },
                    null);
        }
    }
}
