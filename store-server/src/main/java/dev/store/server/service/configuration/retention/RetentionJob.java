package dev.store.server.service.configuration.retention;

import dev.store.api.error.StoreException;
import dev.store.raft.NamedThreads;
import dev.store.raft.Replica;
import dev.store.server.core.records.TrustedClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RetentionSweep} periodically on the leader. It trusts the wall clock only as far as {@link TrustedClock} confirms it. */
public final class RetentionJob {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionJob.class);

    /** The pause after a sweep is this many times its duration, so that many entries do not keep a thread busy. */
    private static final int PAUSE_FACTOR = 50;

    private static final long MAX_PAUSE_NANOS = Duration.ofHours(1).toNanos();

    private final Replica replica;
    private final LongSupplier nanoTime;
    private final LongSupplier wallTimeMs;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new NamedThreads("store-retention"));

    // Used only by the timer thread.
    private final TrustedClock clock;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    private volatile long dueNanos;

    public RetentionJob(Replica replica, LongSupplier nanoTime, LongSupplier wallTimeMs) {
        this.replica = replica;
        this.nanoTime = nanoTime;
        this.wallTimeMs = wallTimeMs;
        this.clock = new TrustedClock(replica);
        this.dueNanos = nanoTime.getAsLong();
    }

    /** Starts a sweep if one is due. Followers track the time too, because they may become the leader. */
    public void tick() {
        try {
            long nanos = nanoTime.getAsLong();
            long nowMs = Math.min(wallTimeMs.getAsLong(), clock.advance(nanos));
            if (replica.isLeader() && isIdle() && nanos - dueNanos >= 0) {
                running = CompletableFuture.runAsync(() -> sweep(nowMs, nanos), thread);
            }
        } catch (StoreException e) {
            LOG.debug("retention check skipped: {}", e.getMessage());
        }
    }

    /** Whether no sweep is running. Only the thread that calls {@link #tick} may ask. */
    public boolean isIdle() {
        return running.isDone();
    }

    private void sweep(long nowMs, long startNanos) {
        try {
            RetentionSweep.run(replica, nowMs);
        } catch (StoreException e) {
            LOG.info("the retention of configuration was interrupted, and will be repeated: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("the retention of configuration failed", e);
        }
        long endNanos = nanoTime.getAsLong();
        dueNanos = endNanos + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (endNanos - startNanos));
    }

    /** Interrupts a sweep, and waits until it has closed its view of the keyspace. No tick may follow. */
    public void close() {
        thread.shutdownNow();
        try {
            thread.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
