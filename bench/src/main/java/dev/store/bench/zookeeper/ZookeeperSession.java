package dev.store.bench.zookeeper;

import dev.store.bench.load.FanOutWorkload;
import dev.store.bench.load.LoadDriver;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Operation;
import dev.store.bench.load.Workload;
import dev.store.bench.workload.Job;
import dev.store.bench.workload.Session;
import dev.store.bench.workload.WorkloadType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;

/** Creates workloads for ZooKeeper. */
public final class ZookeeperSession implements Session {
    private static final byte[] RECORD = new byte[200];

    private final List<String> endpoints;
    private final SessionPool sessions;

    /** Opens one session per connection, spread over the nodes. */
    public ZookeeperSession(List<String> endpoints, int connections) {
        this.endpoints = List.copyOf(endpoints);
        this.sessions = new SessionPool(endpoints, connections);
    }

    @Override
    public Optional<Workload> workload(Job job, LoadSettings settings, LoadDriver driver) {
        sessions.awaitConnected();
        String name = job.type().label();
        ZookeeperKv keys = new ZookeeperKv(sessions, settings);
        return switch (job.type()) {
            case PUT, PUT_KEYS -> Optional.of(keys.put(name));
            case PUT_SEQUENTIAL -> Optional.of(new ZookeeperKv(sessions, settings.inOrder()).put(name));
            case GET, GET_AFTER_WRITES -> Optional.of(Workload.of(name, keys.get(true)));
            case GET_SERIALIZABLE, GET_SERIALIZABLE_AFTER_WRITES -> Optional.of(Workload.of(name, keys.get(false)));
            case WATCH_CREATE -> Optional.of(Workload.of(name, new ZookeeperWatchCycles(sessions)::cycle));
            // ZooKeeper's events carry no value. The watchers do not read it afterwards.
            case WATCH, WATCH_DELAY, CONFIG_PUSH -> watch(job, settings, driver);
            case LOCK, LOCK_CONTENDED ->
                Optional.of(new ZookeeperLocks(
                        sessions, job.clients(), job.type() == WorkloadType.LOCK_CONTENDED, driver.timings()));
            case REGISTER -> Optional.of(Workload.of(name, this::register));
            // ZooKeeper has no ordered ranges, no reads in a write transaction, and no leases other than sessions.
            case RANGE, READ_PAGES, TXN, KEEPALIVE, KEEPALIVE_STREAM, LEASE_GRANT -> Optional.empty();
            // Each watcher needs its own session, so 100,000 watchers would need as many connections.
            case PUT_IDLE_WATCHES -> Optional.empty();
            case EXPIRY, RECOVERY_POLLING, RECOVERY_BLOCKING, STARTUP, MEMORY, MEMORY_WATCHED ->
                throw new IllegalArgumentException(name + " is a one-time event, not a sustained workload");
        };
    }

    private Optional<Workload> watch(Job job, LoadSettings settings, LoadDriver driver) {
        if (job.count() > ZookeeperWatches.MAX_WATCHERS) {
            return Optional.empty();
        }
        return Optional.of(new FanOutWorkload(
                new ZookeeperWatches(endpoints, sessions, job.clients()), settings, job.clients(), driver.timings()));
    }

    /** Creates and deletes an ephemeral znode. */
    private void register(int client, Operation.Callback done) {
        sessions.of(client)
                .create(
                        "/instance-" + client,
                        RECORD,
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.EPHEMERAL,
                        (code, path, context, made) -> {
                            if (ResultCodes.isOk(code)) {
                                sessions.of(client)
                                        .delete(path, -1, (last, gone, same) -> ResultCodes.complete(last, done), null);
                            } else {
                                done.failed(ResultCodes.name(code));
                            }
                        },
                        null);
    }

    @Override
    public void preload(LoadSettings settings) {
        sessions.awaitConnected();
        new ZookeeperKv(sessions, settings).preload();
    }

    @Override
    public CompletableFuture<?> put(int connection, Duration timeout) {
        Outcome outcome = new Outcome(timeout);
        sessions.of(connection)
                .create(
                        "/probe-",
                        RECORD,
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT_SEQUENTIAL,
                        (code, path, context, name) -> ResultCodes.complete(code, outcome),
                        null);
        return outcome.future;
    }

    @Override
    public CompletableFuture<?> read(int connection, Duration timeout) {
        Outcome outcome = new Outcome(timeout);
        AsyncCallback.DataCallback read = (code, path, context, bytes, stat) -> ResultCodes.complete(code, outcome);
        sessions.of(connection).getData("/", false, read, null);
        return outcome.future;
    }

    /** Returns empty: in ZooKeeper only sessions expire, and 10,000 sessions need 10,000 connections. */
    @Override
    public Optional<MassExpiry> massExpiry() {
        return Optional.empty();
    }

    @Override
    public void close() {
        sessions.close();
    }

    private static final class Outcome implements Operation.Callback {
        private final CompletableFuture<Boolean> future;

        Outcome(Duration timeout) {
            future = new CompletableFuture<Boolean>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void succeeded() {
            future.complete(true);
        }

        @Override
        public void failed(String code) {
            future.completeExceptionally(new IllegalStateException(code));
        }
    }
}
