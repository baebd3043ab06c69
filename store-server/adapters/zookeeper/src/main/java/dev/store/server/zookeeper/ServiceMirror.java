package dev.store.server.zookeeper;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.Caller;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.server.discovery.directory.InstanceWriter;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.metrics.MetricsCollector;
import dev.store.server.kernel.module.ServerContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's job that mirrors the registrations in the tree into the service registry.
 *
 * <p>The job compares states and does not replay events, so it needs no stored progress. A change of either side marks its service,
 * and a new leader marks all services. Each write is conditional on the instance that the comparison saw. A late write of the
 * previous leader can still add an instance whose node is gone, so the scan of all services is repeated, at first soon and then
 * once a minute. The scan also removes the instances of a path that is no longer configured.
 *
 * <p>Comparing a large service takes too long for the timer, and the background thread can be busy for minutes. So the job has
 * its own thread, which starts only once the tree has been used.
 */
final class ServiceMirror implements ServiceDirectory.ChangeListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceMirror.class);

    /** The changes of one tick share a comparison. */
    private static final Duration TICK = Duration.ofMillis(250);

    private static final long FIRST_SCAN_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SCAN_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int WRITES_IN_FLIGHT = 64;

    /** After this many writes to one service, the other services get their turn. */
    private static final int WRITES_PER_TURN = 1_000;

    /** A run is followed by a pause of this many times its comparisons, which bounds the job's share of a processor. */
    private static final int PAUSE_FACTOR = 3;

    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final ServerContext context;
    private final ZnodeTree tree;
    private final ServicePaths paths;
    private final ServiceDirectory directory;
    private final InstanceWriter writer;
    private final Caller job;
    private final RefusalLog refusals = new RefusalLog();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("store-zookeeper-services", true));
    private final Semaphore inFlight = new Semaphore(WRITES_IN_FLIGHT);
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean scanWanted = new AtomicBoolean();

    /** The services to compare. A service is removed before it is read, so no change is missed. */
    private final Set<String> marked = ConcurrentHashMap.newKeySet();

    /** The number of skipped registrations of each service that has any registrations. */
    private final Map<String, Integer> skipped = new ConcurrentHashMap<>();

    /** The term in which this member leads; 0 if it does not. */
    private volatile long term;

    private volatile long nextRunNanos = System.nanoTime();

    /** Whether a write of this run has failed, for example on a full disk. Further additions then wait for the next run. */
    private volatile boolean refused;

    // Only the timer thread uses these two.
    private long nextScanNanos;
    private long scanIntervalNanos;

    ServiceMirror(
            ServerContext context,
            ZnodeTree tree,
            ServicePaths paths,
            ServiceDirectory directory,
            InstanceWriter writer) {
        this.context = context;
        this.tree = tree;
        this.paths = paths;
        this.directory = directory;
        this.writer = writer;
        this.job = Caller.job("zookeeper")
                .through(ClientIdentity.VIA, "")
                .in(context.settings().get(ZooKeeperSettings.class).namespace());
    }

    void start() {
        tree.setListener(this::nodeChanged);
        directory.addListener(this);
        context.threads().every(TICK, "zookeeper services", this::tick);
    }

    private void nodeChanged(String path) {
        ServicePaths.Location location = term == 0 ? null : paths.locate(path);
        if (location != null) {
            marked.add(location.service());
        }
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        if (!skipped.isEmpty() && namespace.equals(job.namespace())) {
            services.stream().filter(skipped::containsKey).forEach(marked::add);
        }
    }

    @Override
    public void replaced() {
        scanWanted.set(true);
    }

    private void tick() {
        ReplicaInfo info = context.replica().info();
        long now = System.nanoTime();
        if (info.role() != MemberRole.MEMBER_ROLE_LEADER || !info.ready()) {
            term = 0;
            marked.clear();
            skipped.clear();
            return;
        }
        if (term != info.term()) {
            term = info.term();
            nextScanNanos = now;
            scanIntervalNanos = FIRST_SCAN_INTERVAL_NANOS;
        }
        if (now - nextScanNanos >= 0) {
            scanWanted.set(true);
            nextScanNanos = now + scanIntervalNanos;
            scanIntervalNanos = Math.min(2 * scanIntervalNanos, SCAN_INTERVAL_NANOS);
        }
        boolean due = (scanWanted.get() || !marked.isEmpty()) && now - nextRunNanos >= 0;
        if (due && isTreeUsed() && !thread.isShutdown() && running.compareAndSet(false, true)) {
            thread.execute(this::run);
        }
    }

    /** False if no client has ever created a node, or while the tree is loading. */
    private boolean isTreeUsed() {
        try {
            return tree.read(
                    nodes -> Objects.requireNonNull(nodes.find(ZnodePaths.ROOT)).childZxid() != 0);
        } catch (StoreException e) {
            return false;
        }
    }

    private void run() {
        try {
            if (scanWanted.getAndSet(false)) {
                marked.addAll(directory.names(job.namespace()));
                marked.addAll(paths.services());
            }
            refused = false;
            long comparingNanos = 0;
            for (String service : List.copyOf(marked)) {
                long start = System.nanoTime();
                List<ServiceDiff.Write> writes = marked.remove(service) ? compare(service) : List.of();
                comparingNanos += System.nanoTime() - start;
                write(service, writes);
            }
            // The next comparison must see the results.
            inFlight.acquire(WRITES_IN_FLIGHT);
            inFlight.release(WRITES_IN_FLIGHT);
            long pauseNanos = refused ? MAX_PAUSE_NANOS : Math.min(PAUSE_FACTOR * comparingNanos, MAX_PAUSE_NANOS);
            nextRunNanos = System.nanoTime() + pauseNanos;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (StoreException e) {
            // The tree is being reloaded.
            scanWanted.set(true);
        } catch (RuntimeException e) {
            LOG.error("could not mirror ZooKeeper's registrations", e);
        } finally {
            running.set(false);
        }
    }

    private List<ServiceDiff.Write> compare(String service) {
        List<ServicePaths.Registration> registrations = paths.registrations(service);
        ResolvedService present = directory.service(job.namespace(), service);
        ServiceDiff diff =
                new ServiceDiff(registrations, present == null ? List.of() : present.instances(), writer::validate);
        if (registrations.isEmpty()) {
            skipped.remove(service);
        } else {
            skipped.put(service, diff.skipped().size());
        }
        diff.skipped().forEach(reason -> refusals.log("skipped a service instance", job, reason));
        return diff.writes();
    }

    private void write(String service, List<ServiceDiff.Write> writes) throws InterruptedException {
        for (int i = 0; i < writes.size(); i++) {
            if (i == WRITES_PER_TURN || term == 0 || (refused && writes.get(i).modRevision() == 0)) {
                marked.add(service);
                return;
            }
            inFlight.acquire();
            var _ = CompletableFuture.completedFuture(writes.get(i))
                    .thenCompose(this::commit)
                    .whenComplete((done, failure) -> written(service, failure));
        }
    }

    private CompletableFuture<?> commit(ServiceDiff.Write write) {
        return write.removes()
                ? writer.deregister(job, Instances.ref(write.instance()), write.modRevision())
                : writer.register(job, write.instance(), write.modRevision());
    }

    private void written(String service, @Nullable Throwable failure) {
        if (failure != null) {
            marked.add(service);
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (!(cause instanceof StoreException refusal && refusal.code() == ErrorCode.VERSION_CONFLICT)) {
                refused = true;
                refusals.log("could not update a service yet", job, service + ": " + cause);
            }
        }
        inFlight.release();
    }

    void measure(MetricsCollector metrics) {
        metrics.gauge(
                "store_zookeeper_skipped_instances",
                "Registrations in the ZooKeeper tree that cannot appear as instances. Only the leader counts them.",
                skipped.values().stream().mapToInt(Integer::intValue).sum());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
