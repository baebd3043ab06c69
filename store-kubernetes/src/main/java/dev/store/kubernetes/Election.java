package dev.store.kubernetes;

import com.google.common.base.Throwables;
import dev.store.api.client.Backoff;
import dev.store.api.client.StoreClient;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Campaigns for the cluster's lock in Store, and runs a {@link LeaderTerm} while it holds the lock. Unlike
 * {@code LockClient.lead}, it has a configurable TTL and logs why a campaign fails, such as a missing permission.
 */
final class Election {
    private static final Logger LOG = LoggerFactory.getLogger(Election.class);
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(200), Duration.ofSeconds(5));
    /** Below the kubelet's default probe timeout of one second. */
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(800);

    private final SyncContext context;
    private final StoreClient store;
    private final StoreClient probe;
    private final Thread thread = Thread.currentThread();
    private volatile @Nullable LeaderTerm term;
    private volatile boolean stopped;
    private volatile boolean reachedKubernetes;

    Election(SyncContext context, StoreClient store) {
        this.context = context;
        this.store = store;
        this.probe = store.timeout(PROBE_TIMEOUT);
    }

    /** Runs on the thread that created this object, until {@link #stop} is called. */
    void run() {
        int failures = 0;
        try {
            while (!stopped) {
                try {
                    campaign();
                    failures = 0;
                } catch (ExecutionException | RuntimeException e) {
                    LOG.warn("cannot lead; retrying: {}", String.valueOf(GrpcErrors.unwrap(e)));
                    TimeUnit.NANOSECONDS.sleep(BACKOFF.pauseNanos(++failures));
                }
            }
        } catch (InterruptedException e) {
            LOG.info("shutting down");
        }
    }

    private void campaign() throws InterruptedException, ExecutionException {
        requireKubernetes();
        if (context.options().dryRun) {
            lead(() -> !stopped);
            return;
        }
        String name = context.ownership().syncName();
        LOG.info("waiting for the lock {} at {}", name, store.endpoints());
        CompletableFuture<HeldLock> request = store.locks()
                .lock(LockSpec.exclusive(name).ttl(context.options().leaderTtl()));
        try (HeldLock lock = request.get()) {
            LOG.info("elected leader");
            CompletableFuture<StoreException> lost = lock.lost();
            lead(() -> !stopped && !lost.isDone());
            LOG.warn("no longer the leader");
        } finally {
            request.cancel(false);
        }
    }

    /** A replica that cannot reach Kubernetes does not campaign, because it would keep the lock from one that can. */
    private void requireKubernetes() {
        reachedKubernetes = false;
        try (KubernetesConnection connection = KubernetesConnection.open(context.options())) {
            context.withKubernetes(connection.client()).probeKubernetes();
        } catch (KubernetesClientException e) {
            throw new IllegalStateException("cannot reach Kubernetes: " + Throwables.getRootCause(e), e);
        }
        reachedKubernetes = true;
    }

    /** Each term has new connections to Kubernetes, because those of the last one may be dead without being closed. */
    private void lead(BooleanSupplier leading) throws InterruptedException {
        SyncOptions options = context.options();
        try (KubernetesConnection connection = KubernetesConnection.open(options)) {
            SyncContext connected = context.withKubernetes(connection.client());
            try (LeaderTerm current = new LeaderTerm(connected, leading);
                    var kubernetesProbe = new ReachabilityProbe("Kubernetes", connected::probeKubernetes, options);
                    var storeProbe = new ReachabilityProbe("Store", context.store()::probe, options)) {
                context.metrics().termStarted();
                term = current;
                current.run(() -> connection.hasSilentWatch(options.resignAfter())
                        ? Optional.of("cannot reach Kubernetes: a watch is silent")
                        : kubernetesProbe.outage().or(storeProbe::outage));
            } finally {
                term = null;
            }
        }
    }

    @Nullable
    LeaderTerm term() {
        return term;
    }

    /** A standby is ready if it reaches Store, and reached Kubernetes when it joined. The leader must list both sides. */
    Optional<String> whyNotReady() {
        if (!reachedKubernetes) {
            return Optional.of("cannot reach Kubernetes; see the log");
        }
        try {
            StoreCalls.await(probe.locks().describe(context.ownership().syncName()));
        } catch (StoreException e) {
            return Optional.of("cannot read the lock in Store: " + e.code());
        }
        LeaderTerm current = term;
        return current == null || current.listed()
                ? Optional.empty()
                : Optional.of("a watch is disconnected or still listing; see the log");
    }

    void stop() {
        stopped = true;
        thread.interrupt();
    }
}
