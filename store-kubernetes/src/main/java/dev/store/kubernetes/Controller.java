package dev.store.kubernetes;

import com.google.common.base.Throwables;
import dev.store.api.client.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link Reconciler} on worker threads. Each key has its own backoff, so a bad object delays no other. */
final class Controller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final int WORKERS = 4;
    private static final long POLL_MILLIS = 50;
    private static final Duration PAUSE_WARNING = Duration.ofSeconds(10);
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(200), Duration.ofSeconds(30));

    private final String name;
    private final Reconciler reconciler;
    private final SyncMetrics metrics;
    private final ProblemReporter reporter;
    private final BooleanSupplier leading;
    private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS);
    private final WorkQueue queue = new WorkQueue();
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final Map<String, Long> retryAtNanos = new ConcurrentHashMap<>();
    private final Set<String> restOfRound = ConcurrentHashMap.newKeySet();
    private boolean roundRequested = true;
    private long listedAtNanos = System.nanoTime();
    private boolean pauseLogged;

    Controller(String name, Reconciler reconciler, SyncContext context, BooleanSupplier leading) {
        this.name = name;
        this.reconciler = reconciler;
        this.metrics = context.metrics();
        this.reporter = new ProblemReporter(context);
        this.leading = leading;
    }

    void start() {
        reconciler.watch(key -> {
            if (listed()) {
                queue.add(key);
            } else {
                queue.addBackground(key);
            }
        });
        for (int i = 0; i < WORKERS; i++) {
            workers.execute(this::work);
        }
    }

    void requestRound() {
        roundRequested |= restOfRound.isEmpty();
    }

    /** Queues a requested round and the retries that are due. Only the term's thread starts and checks rounds. */
    void tick() {
        logPause();
        if (roundRequested && listed()) {
            roundRequested = false;
            Set<String> keys = reconciler.keys();
            restOfRound.addAll(keys);
            keys.forEach(queue::addBackground);
        }
        long now = System.nanoTime();
        retryAtNanos.forEach((key, due) -> {
            if (now - due >= 0 && retryAtNanos.remove(key, due)) {
                queue.addBackground(key);
            }
        });
    }

    /** Informers reconnect silently, so this is the only sign of an API server outage in the log. */
    private void logPause() {
        if (listed()) {
            if (pauseLogged) {
                LOG.info("{} resumed", name);
            }
            pauseLogged = false;
            listedAtNanos = System.nanoTime();
        } else if (!pauseLogged && System.nanoTime() - listedAtNanos > PAUSE_WARNING.toNanos()) {
            pauseLogged = true;
            LOG.warn("{} is paused until Kubernetes and Store are reachable and fully listed", name);
        }
    }

    boolean roundFinished() {
        return !roundRequested && restOfRound.isEmpty();
    }

    boolean listed() {
        return reconciler.listed();
    }

    int pending() {
        return queue.size();
    }

    int problems() {
        return failures.size();
    }

    private void work() {
        try {
            while (!workers.isShutdown()) {
                String key = queue.take();
                while (!listed() || !leading.getAsBoolean()) {
                    Thread.sleep(POLL_MILLIS);
                }
                if (attempt(key)) {
                    failures.remove(key);
                    retryAtNanos.remove(key);
                } else {
                    retryAtNanos.put(key, System.nanoTime() + BACKOFF.pauseNanos(failures.merge(key, 1, Integer::sum)));
                }
                restOfRound.remove(key);
                queue.done(key);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean attempt(String key) {
        try {
            Problems problems = new Problems();
            reconciler.reconcile(key, problems);
            reporter.report(name + " " + key, problems);
            return !problems.needsRetry();
        } catch (RuntimeException e) {
            if (!workers.isShutdown()) {
                metrics.errors.incrementAndGet();
                LOG.warn("{} {} failed; retrying: {}", name, key, String.valueOf(Throwables.getRootCause(e)));
            }
            return false;
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
        reconciler.close();
    }
}
