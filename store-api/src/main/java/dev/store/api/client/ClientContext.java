package dev.store.api.client;

import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.ConfigInstance;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The state that a client shares with all its views (copies of the client with other settings, such as another
 * namespace). Its components are created lazily, because a short-lived process needs few of them.
 */
final class ClientContext {
    private static final long MIN_TIMEOUT_NANOS = 10_000_000L;

    private static final Backoff FILE_CHECKS = new Backoff(1_000_000_000L, 1_000_000_000L);

    /** Further namespaces share one tracker. Revisions count for the whole cluster, so their reads stay monotonic. */
    static final int MAX_TRACKED_NAMESPACES = 1_000;

    private final Endpoints endpoints;
    private final WriteRouter writeRouter;
    private final boolean failFast;
    private final @Nullable Executor callbacks;
    private final @Nullable TraceContext trace;
    private final @Nullable ConfigInstance caller;
    private final Timer timer;
    private final OpenCaches caches = new OpenCaches();
    private final Map<String, RevisionTracker> sessions = new ConcurrentHashMap<>();
    private final RevisionTracker otherNamespaces = new RevisionTracker();
    private volatile @Nullable OperationSequencer operations;
    private @Nullable Executor workers;
    private volatile @Nullable WatchStreams watches;
    private volatile @Nullable LeaseRenewer keepAlives;
    private final Map<String, Object> parts = new ConcurrentHashMap<>();
    private volatile boolean fixedToken;
    private volatile boolean closed;

    ClientContext(Endpoints endpoints, boolean failFast, @Nullable Executor callbacks) {
        this(endpoints, failFast, callbacks, null, null);
    }

    /**
     * Creates the shared state without connecting.
     *
     * @param trace supplies the trace context of calls; null for none
     * @param caller the identity of this client as a caller of services; null if not configured
     */
    ClientContext(
            Endpoints endpoints,
            boolean failFast,
            @Nullable Executor callbacks,
            @Nullable TraceContext trace,
            @Nullable ConfigInstance caller) {
        this.caller = caller;
        this.trace = trace;
        this.endpoints = endpoints;
        this.writeRouter = new WriteRouter(endpoints);
        this.failFast = failFast;
        this.callbacks = callbacks;
        this.timer = endpoints.channels().timer();
        endpoints.rebalanceWith(new Rebalancer(this));
        if (endpoints.channels().hasFiles()) {
            checkFilesLater();
        }
    }

    /** An idle client must also connect with its renewed certificate before the old one expires. */
    private void checkFilesLater() {
        timer.after(FILE_CHECKS.pauseNanos(0), () -> {
            if (!closed) {
                workers().execute(this::checkFiles);
            }
        });
    }

    private void checkFiles() {
        try {
            endpoints.renewOutdated();
        } finally {
            checkFilesLater();
        }
    }

    Endpoints endpoints() {
        return endpoints;
    }

    WriteRouter writeRouter() {
        return writeRouter;
    }

    /** A client that watches keys stays where its watch streams are, so that its new watches start after its own writes. */
    Endpoint pickForWrite() {
        return watches == null ? writeRouter.pick() : endpoints.pick(null);
    }

    /** Whether a call fails as soon as no member can be reached, rather than trying until its deadline. */
    boolean failFast() {
        return failFast;
    }

    /** The executor that completes the futures of calls; null means the transport's thread. */
    @Nullable
    Executor callbacks() {
        return callbacks;
    }

    @Nullable
    TraceContext trace() {
        return trace;
    }

    ConfigInstance caller() {
        return caller != null
                ? caller
                : ConfigInstance.newBuilder()
                        .setId(System.getenv().getOrDefault("HOSTNAME", ""))
                        .build();
    }

    /** Whether the only credential is a token that can never be replaced. */
    boolean hasFixedToken() {
        return fixedToken;
    }

    void useFixedToken() {
        fixedToken = true;
    }

    OpenCaches caches() {
        return caches;
    }

    Timer timer() {
        return timer;
    }

    RevisionTracker session(String namespace) {
        RevisionTracker known = sessions.get(namespace);
        if (known != null) {
            return known;
        }
        synchronized (otherNamespaces) {
            if (sessions.size() < MAX_TRACKED_NAMESPACES) {
                sessions.putIfAbsent(namespace, new RevisionTracker());
            }
            return sessions.getOrDefault(namespace, otherNamespaces);
        }
    }

    /** Returns a shared component of a higher-level client, and creates it on first use. */
    Object part(String name, java.util.function.Supplier<?> make) {
        return parts.computeIfAbsent(name, key -> make.get());
    }

    OperationSequencer operations() {
        OperationSequencer made = operations;
        return made != null ? made : makeOperations();
    }

    private synchronized OperationSequencer makeOperations() {
        OperationSequencer made = operations;
        if (made == null) {
            made = new OperationSequencer();
            operations = made;
            if (closed) {
                made.close();
            }
        }
        return made;
    }

    /**
     * The executor for listeners, which may block: daemon threads that exit when idle. It is not the application's
     * executor, because a listener that waits for a call could keep that executor from completing the call.
     */
    synchronized Executor workers() {
        Executor made = workers;
        if (made == null) {
            made = daemons();
            workers = made;
        }
        return made;
    }

    /**
     * Completes a future on the application's executor, if there is one. A client thread does it if that executor
     * rejects the task or does not run it in time, because its threads may be blocked on this very future.
     */
    void complete(Runnable completion, long timeoutNanos) {
        Executor chosen = callbacks;
        if (chosen == null) {
            workers().execute(completion);
            return;
        }
        AtomicBoolean begun = new AtomicBoolean();
        Runnable once = () -> {
            if (begun.compareAndSet(false, true)) {
                completion.run();
            }
        };
        Timer.Task late = timer.after(
                Math.max(MIN_TIMEOUT_NANOS, timeoutNanos), () -> workers().execute(once));
        try {
            chosen.execute(() -> {
                late.cancel();
                once.run();
            });
        } catch (RuntimeException e) {
            late.cancel();
            workers().execute(once);
        }
    }

    private static Executor daemons() {
        AtomicInteger number = new AtomicInteger();
        return Executors.newCachedThreadPool(action -> {
            Thread daemon = new Thread(action, "store-client-" + number.incrementAndGet());
            daemon.setDaemon(true);
            return daemon;
        });
    }

    synchronized WatchStreams watches() {
        WatchStreams made = watches;
        if (made == null) {
            made = new WatchStreams(this);
            watches = made;
        }
        return made;
    }

    /** Whether the client chooses its member for the sake of its writes. */
    boolean followsLeader() {
        return watches == null && writeRouter.writesOften(System.nanoTime());
    }

    synchronized LeaseRenewer keepAlives() {
        LeaseRenewer made = keepAlives;
        if (made == null) {
            made = new LeaseRenewer(this);
            keepAlives = made;
            if (closed) {
                made.close();
            }
        }
        return made;
    }

    boolean closed() {
        return closed;
    }

    void close() {
        OperationSequencer numbers;
        LeaseRenewer renewing;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            numbers = operations;
            renewing = keepAlives;
        }
        if (numbers != null) {
            numbers.close();
        }
        if (renewing != null) {
            renewing.close();
        }
        endpoints.close();
        timer.close();
    }
}
