package dev.store.jepsen.workload;

import dev.store.harness.Await;
import dev.store.jepsen.history.HistoryRecorder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * A simulated application that locks, works and unlocks, with its own Curator client. One thread takes its turns.
 *
 * <p>It counts as the holder from the grant until it unlocks, or until Curator reports SUSPENDED or LOST. It finishes
 * its work even then, so fencing must reject the writes that come too late. The fencing token is the {@code czxid} of
 * the lock's znode.
 */
final class CuratorOwner implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Supplier<CuratorFramework> clients;
    private final HistoryRecorder recorder;
    private final HistoryRecorder.Worker worker;
    private final Map<String, FencedResource> resources;
    private volatile CuratorFramework client;
    /** Completed when Curator reports SUSPENDED or LOST. Each grant has its own. */
    private volatile CompletableFuture<Boolean> suspended = new CompletableFuture<>();

    /**
     * Creates an owner.
     *
     * @param clients starts a new client
     * @param resources the external resource that each lock protects
     */
    CuratorOwner(Supplier<CuratorFramework> clients, HistoryRecorder recorder, Map<String, FencedResource> resources) {
        this.clients = clients;
        this.recorder = recorder;
        this.worker = recorder.worker();
        this.resources = resources;
        this.client = newClient();
    }

    /** The parent of the znodes of a lock's holder and waiters. */
    static String queue(String name) {
        return name + "/queue";
    }

    /** The znode that a lock protects. Its data is {@code token:count}. */
    static String counter(String name) {
        return name + "/count";
    }

    /** The parent of one znode for each write to the counter, which the same multi creates. */
    static String journal(String name) {
        return name + "/journal";
    }

    void awaitConnected() {
        Await.until(Await.TIMEOUT, "a ZooKeeper session", client.getZookeeperClient()::isConnected);
    }

    @Override
    public void close() {
        client.close();
    }

    /** Requests the lock once, and holds it for some milliseconds. */
    void holdBriefly(String name, Random mine) {
        turn(name, () -> {
            Await.sleep(Duration.ofMillis(mine.nextInt(60)));
            return false;
        });
    }

    /**
     * Requests the lock once, and holds it until Curator reports a problem or the workload stops. Meanwhile the client
     * sends either only pings or only reads. A write would make a cut-off member close the connection in any case.
     */
    void keep(String name, Random mine, BooleanSupplier stopped) {
        boolean reads = mine.nextBoolean();
        turn(name, () -> {
            while (!suspended.isDone() && !stopped.getAsBoolean()) {
                if (reads) {
                    handle().exists(counter(name), false, (code, path, context, stat) -> {}, null);
                }
                Await.sleep(POLL);
            }
            return false;
        });
    }

    /** Requests the lock once, and abandons the session without closing it. The write follows in a new session. */
    void dieWhileHolding(String name, Random mine) {
        turn(name, () -> {
            handle().getTestable().injectSessionExpiration();
            Await.sleep(Duration.ofMillis(mine.nextLong(2 * CuratorClients.SESSION_TIMEOUT.toMillis())));
            return true;
        });
    }

    private interface Hold {
        /** Waits while the lock is held. Returns whether it has abandoned the session. */
        boolean await() throws Exception;
    }

    private void turn(String name, Hold hold) {
        Mutex mutex = new Mutex(client, queue(name));
        OptionalLong granted = lock(name, mutex);
        if (granted.isEmpty()) {
            return;
        }
        long token = granted.getAsLong();
        Map<String, Object> key = Map.of("key", name);
        var _ = suspended.thenRun(() -> new OperationRecorder(recorder).note("lost-lock", token, key));
        boolean abandoned = work(name, mutex.path(), token, hold);
        if (!abandoned) {
            worker.invoke("unlock", token, key);
            suspended = new CompletableFuture<>();
            try {
                mutex.release();
                worker.ok(null, Map.of());
            } catch (Exception e) {
                giveUp(e);
            }
        }
    }

    /** Returns the fencing token, or empty if the lock was not granted. */
    private OptionalLong lock(String name, Mutex mutex) {
        worker.invoke("lock", null, Map.of("key", name));
        try {
            if (!mutex.acquire(WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                worker.fail("timed out", Map.of());
                return OptionalLong.empty();
            }
            suspended = new CompletableFuture<>();
            // After LOST, Curator keeps waiting in a new session, and accepts the znode of the old one as its own.
            ZooKeeper session = handle();
            Stat stat = session.exists(mutex.path(), false);
            if (stat == null || stat.getEphemeralOwner() != session.getSessionId()) {
                mutex.release();
                worker.fail("the session was lost during the wait", Map.of());
                return OptionalLong.empty();
            }
            worker.ok(stat.getCzxid(), Map.of("token", stat.getCzxid()));
            return OptionalLong.of(stat.getCzxid());
        } catch (Exception e) {
            giveUp(e);
            return OptionalLong.empty();
        }
    }

    /** Increments the counter in the tree and the external one, assuming exclusive access. Returns the hold's result. */
    private boolean work(String name, String lockPath, long token, Hold hold) {
        FencedResource resource = resources.getOrDefault(name, new FencedResource());
        long outside = resource.read(token);
        boolean abandoned = false;
        try {
            String value = new String(handle().getData(counter(name), false, null), StandardCharsets.UTF_8);
            abandoned = hold.await();
            guardedWrite(name, lockPath, token, Long.parseLong(value.substring(value.indexOf(':') + 1)) + 1);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            // The connection was lost before the write.
        }
        if (outside >= 0) {
            worker.invoke("resource", List.of(token, outside + 1), Map.of("key", name));
            if (resource.write(token, outside + 1)) {
                worker.ok(null, Map.of());
            } else {
                worker.fail("stale fencing token", Map.of());
            }
        }
        return abandoned;
    }

    /** Writes the counter if the lock's znode still exists. It bypasses Curator, whose retry could apply it twice. */
    private void guardedWrite(String name, String lockPath, long token, long count) throws Exception {
        byte[] value = (token + ":" + count).getBytes(StandardCharsets.UTF_8);
        ZooKeeper session = handle();
        worker.invoke("guarded", List.of(token, count), Map.of("key", counter(name)));
        try {
            List<OpResult> results = session.multi(List.of(
                    Op.check(lockPath, -1),
                    Op.setData(counter(name), value, -1),
                    Op.create(
                            journal(name) + "/",
                            value,
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.PERSISTENT_SEQUENTIAL)));
            long zxid = ((OpResult.SetDataResult) results.get(1)).getStat().getMzxid();
            worker.ok(null, Map.of("revision", zxid));
        } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException e) {
            worker.info(e.code().name(), Map.of());
        } catch (KeeperException e) {
            worker.fail(e.code().name(), Map.of());
        }
    }

    /** Records an unknown outcome, and ends the session so that no znode of it stays in a queue. */
    private void giveUp(Exception cause) {
        worker.info(cause.toString(), Map.of());
        client.close();
        client = newClient();
    }

    private CuratorFramework newClient() {
        CuratorFramework started = clients.get();
        started.getConnectionStateListenable().addListener((source, state) -> {
            if (!state.isConnected()) {
                suspended.complete(true);
            }
        });
        return started;
    }

    private ZooKeeper handle() throws Exception {
        return client.getZookeeperClient().getZooKeeper();
    }

    /** Curator's mutex, which shows the path of its znode only to subclasses. */
    private static final class Mutex extends InterProcessMutex {
        Mutex(CuratorFramework client, String queue) {
            super(client, queue);
        }

        String path() {
            return getLockPath();
        }
    }
}
