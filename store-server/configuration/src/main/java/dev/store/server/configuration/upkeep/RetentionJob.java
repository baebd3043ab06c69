package dev.store.server.configuration.upkeep;

import dev.store.api.error.StoreException;
import dev.store.raft.NamedThreads;
import dev.store.raft.Replica;
import dev.store.server.kernel.records.RecordAge;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RetentionSweep} periodically on the leader. */
public final class RetentionJob {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionJob.class);

    /** The pause after a sweep is this many times its duration, so that many entries do not keep a thread busy. */
    private static final int PAUSE_FACTOR = 50;

    private static final long MAX_PAUSE_NANOS = Duration.ofHours(1).toNanos();

    private final Replica replica;
    private final LongSupplier nanoTime;
    private final RecordAge ages;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new NamedThreads("store-retention"));

    // Used only by the timer thread.
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    private volatile long dueNanos;

    public RetentionJob(Replica replica, LongSupplier nanoTime, RecordAge ages) {
        this.replica = replica;
        this.nanoTime = nanoTime;
        this.ages = ages;
        this.dueNanos = nanoTime.getAsLong();
    }

    /** Starts a sweep if one is due. */
    public void tick() {
        try {
            long nanos = nanoTime.getAsLong();
            if (replica.isLeader() && isIdle() && nanos - dueNanos >= 0) {
                running = CompletableFuture.runAsync(() -> sweep(nanos), thread);
            }
        } catch (StoreException e) {
            LOG.debug("retention check skipped: {}", e.getMessage());
        }
    }

    /** Whether no sweep is running. Only the thread that calls {@link #tick} may ask. */
    public boolean isIdle() {
        return running.isDone();
    }

    private void sweep(long startNanos) {
        try {
            RetentionSweep.run(replica, ages);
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
