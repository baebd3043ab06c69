package dev.store.server.consul.session;

import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.module.ServerContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when {@link SessionInvalidator} examines the sessions of a namespace. Thread-safe.
 *
 * <p>The leader examines them after each change of the namespace's services, and in all namespaces at the start of its
 * term, so a leader change does not hide a failed check. In addition, a member examines them before and after it serves
 * a write to the agent or the catalog. A client that has failed a check therefore finds its session invalidated, even
 * if the check passes again right away.
 *
 * <p>One pass runs at a time for a namespace. All changes during a pass share the next one.
 */
public final class SessionMonitor implements ServiceDirectory.ChangeListener {
    private static final Logger LOG = LoggerFactory.getLogger(SessionMonitor.class);
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** How long a Raft follower leaves a change to the leader. It then examines it too, because the leader may run without this adapter. */
    private static final Duration FOLLOWER_DELAY = Duration.ofSeconds(5);

    private final ServerContext context;
    private final SessionInvalidator invalidator;

    /** When each namespace first changed since the start of its last pass. */
    private final Map<String, Long> changedAtNanos = new HashMap<>();

    /** The last pass of each namespace, until it has finished. */
    private final Map<String, Pass> passes = new HashMap<>();

    private volatile long examinedTerm = -1;

    private static final class Pass {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private boolean started;
    }

    public SessionMonitor(ServerContext context, SessionInvalidator invalidator) {
        this.context = context;
        this.invalidator = invalidator;
    }

    public void start(ServiceDirectory services) {
        services.addListener(this);
        context.threads().every(Duration.ofSeconds(1), "consul-sessions", this::tick);
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        markChanged(namespace);
        if (context.replica().isLeader()) {
            var _ = awaitExamined(namespace);
        }
    }

    @Override
    public void replaced() {
        examinedTerm = -1;
    }

    /** Examines the sessions of a namespace even if its services have not changed. The future never fails. */
    public CompletableFuture<Void> examine(String namespace) {
        markChanged(namespace);
        return awaitExamined(namespace);
    }

    private synchronized void markChanged(String namespace) {
        changedAtNanos.putIfAbsent(namespace, System.nanoTime());
    }

    /** Completes when the sessions of a namespace have been examined since its last change. It never fails. */
    public synchronized CompletableFuture<Void> awaitExamined(String namespace) {
        Pass last = passes.get(namespace);
        CompletableFuture<Void> before = last == null ? DONE : last.done;
        if (!changedAtNanos.containsKey(namespace) || (last != null && !last.started)) {
            return before;
        }
        Pass next = new Pass();
        passes.put(namespace, next);
        var _ = before.thenComposeAsync(
                        ready -> run(namespace, next), context.threads().watches())
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.debug(
                                "cannot examine the health checks of Consul sessions: namespace={}",
                                namespace,
                                failure);
                        markChanged(namespace);
                    }
                    synchronized (this) {
                        passes.remove(namespace, next);
                    }
                    next.done.complete(null);
                });
        return next.done;
    }

    private CompletableFuture<Void> run(String namespace, Pass pass) {
        synchronized (this) {
            pass.started = true;
            changedAtNanos.remove(namespace);
        }
        return invalidator.run(namespace);
    }

    /** Starts the passes of a new term and of a follower, and repeats those that have failed. */
    private void tick() {
        long term = context.replica().term();
        if (term != examinedTerm && context.replica().info().ready()) {
            examinedTerm = term;
            context.replica().leaseCounts().keySet().forEach(this::markChanged);
        }
        long dueAtNanos = System.nanoTime() - (context.replica().isLeader() ? 0 : FOLLOWER_DELAY.toNanos());
        List<String> namespaces;
        synchronized (this) {
            namespaces = changedAtNanos.entrySet().stream()
                    .filter(change -> change.getValue() - dueAtNanos <= 0)
                    .map(Map.Entry::getKey)
                    .toList();
        }
        for (String namespace : namespaces) {
            var _ = awaitExamined(namespace);
        }
    }
}
