package dev.store.raft.consensus.ratis.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.raft.ReplicaHealth;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.apache.ratis.metrics.Timekeeper;

/** Times disk operations that run one after another. Any thread can read it, also while an operation hangs. */
public final class DiskTimer implements Timekeeper {

    private static final int BUCKETS = 15;
    private static final int RECENT = 5;

    /** An older duration says nothing about the disk's present state. */
    private static final long RECENT_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier nanoTime;
    private final Context stop = this::stop;

    @GuardedBy("this")
    private final long[] counts = new long[BUCKETS];

    /** A ring of the last durations, whose newest element is at {@link #last}. */
    @GuardedBy("this")
    private final long[] recentMillis = new long[RECENT];

    @GuardedBy("this")
    private int last;

    @GuardedBy("this")
    private long totalNanos;

    @GuardedBy("this")
    private boolean running;

    /** When an operation last started or ended. */
    @GuardedBy("this")
    private long changedAt;

    public DiskTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized Context time() {
        if (isIdle()) {
            Arrays.fill(recentMillis, 0);
        }
        running = true;
        changedAt = nanoTime.getAsLong();
        return stop;
    }

    private synchronized long stop() {
        long nanos = nanoTime.getAsLong() - changedAt;
        running = false;
        changedAt += nanos;
        totalNanos += nanos;
        long millis = nanos / 1_000_000;
        counts[Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(millis))]++;
        last = (last + 1) % RECENT;
        recentMillis[last] = millis;
        return nanos;
    }

    /** How long the current operation has been running; 0 if there is none. */
    public synchronized long pendingMillis() {
        return running ? (nanoTime.getAsLong() - changedAt) / 1_000_000 : 0;
    }

    /** The duration of the last operation; 0 after a minute without one. */
    public synchronized long lastMillis() {
        return isIdle() ? 0 : recentMillis[last];
    }

    /** The median duration of the last five operations; 0 after a minute without one. */
    public synchronized long medianMillis() {
        long[] sorted = recentMillis.clone();
        Arrays.sort(sorted);
        return isIdle() ? 0 : sorted[RECENT / 2];
    }

    private synchronized boolean isIdle() {
        return !running && nanoTime.getAsLong() - changedAt > RECENT_NANOS;
    }

    /** The durations of all completed operations. */
    public synchronized ReplicaHealth.Syncs histogram(Duration pending) {
        return new ReplicaHealth.Syncs(pending, Arrays.stream(counts).boxed().toList(), Duration.ofNanos(totalNanos));
    }
}
