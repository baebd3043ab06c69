package dev.store.server.kernel.quota;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Quota;
import dev.store.raft.keyspace.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A namespace with a quota, and its usage as this member tracks it. */
final class Tenant {
    private final String namespace;
    private final LongSupplier nanoClock;
    private final WriteRateLimiter rate;
    private final AtomicInteger watches = new AtomicInteger();
    private volatile Quota quota;

    /**
     * The result of the last count plus all changes since; null until a count completes. Written while holding this
     * object's lock.
     */
    private volatile @Nullable StorageUsage size;

    /** The changes since the running count began. The count may already include some of them. Guarded by this. */
    private List<Change> pending = new ArrayList<>();

    /** Changes up to this revision are included in the count. Guarded by this. */
    private long countedAt;

    private record Change(long revision, StorageUsage more, StorageUsage less) {}

    Tenant(String namespace, Quota quota, LongSupplier nanoClock) {
        this.namespace = namespace;
        this.quota = quota;
        this.nanoClock = nanoClock;
        this.rate = new WriteRateLimiter(nanoClock.getAsLong());
    }

    String namespace() {
        return namespace;
    }

    Quota quota() {
        return quota;
    }

    void limit(Quota other) {
        quota = other;
    }

    /** The storage usage; null while it is being counted. */
    @Nullable
    StorageUsage size() {
        return size;
    }

    int watches() {
        return watches.get();
    }

    /** The number of writes through this member in the last second. */
    long changesPerSecond() {
        return rate.lastSecond(nanoClock.getAsLong());
    }

    /** Applies a change to the usage. Runs on the apply thread. */
    synchronized void changed(KeyEvent event) {
        StorageUsage more = StorageUsage.of(event.scopedKey(), event.current());
        StorageUsage less = StorageUsage.of(event.scopedKey(), event.previous());
        StorageUsage known = size;
        if (event.revision() <= countedAt) {
            return;
        }
        if (known == null) {
            pending.add(new Change(event.revision(), more, less));
        } else {
            size = known.plus(more).minus(less);
        }
    }

    /** Discards the usage before a new count. */
    synchronized void resetUsage() {
        size = null;
        countedAt = 0;
        pending = new ArrayList<>();
    }

    /** Sets the usage that was counted at a revision, and adds the changes after it. */
    synchronized void counted(StorageUsage all, long revision) {
        StorageUsage known = all;
        for (Change change : pending) {
            if (change.revision > revision) {
                known = known.plus(change.more).minus(change.less);
            }
        }
        pending = new ArrayList<>();
        // Changes become readable shortly before this listener receives them, so the count can be ahead of the events.
        countedAt = revision;
        size = known;
    }

    /** Counts writes, and fails if the write rate exceeds the quota. */
    void requireWithinRate(long writes) {
        long most = quota.getChangesPerSecond();
        long retryAfterMs = rate.tryAcquire(writes, most, nanoClock.getAsLong());
        if (retryAfterMs > 0) {
            throw new StoreException(
                    ErrorCode.QUOTA_RATE,
                    "writes per second in namespace \"" + namespace + "\": more than " + most
                            + " (expected: a lower rate; try again in " + retryAfterMs + " ms)",
                    Map.of("retry_after_ms", String.valueOf(retryAfterMs)),
                    null);
        }
    }

    /** Whether this much more fits into the quota. True while the usage is unknown. */
    boolean hasRoom(StorageUsage more) {
        StorageUsage known = size;
        return known == null
                || (isWithin(known.keys() + more.keys(), quota.getKeys())
                        && isWithin(known.bytes() + more.bytes(), quota.getBytes()));
    }

    /** Fails if this much more exceeds the quota. A limit is checked only if the write adds to it. */
    void requireRoom(StorageUsage more) {
        StorageUsage known = size;
        if (known != null) {
            requireWithinLimit("keys", known.keys(), more.keys(), quota.getKeys());
            requireWithinLimit("bytes", known.bytes(), more.bytes(), quota.getBytes());
        }
    }

    void requireRoomForLeases(long used, long more) {
        requireWithinLimit("leases", used, more, quota.getLeases());
    }

    /** Counts a watch, and returns the action that releases it. */
    Runnable watch() {
        int now = watches.incrementAndGet();
        try {
            requireWithinLimit("watches", now - 1L, 1, quota.getWatches());
        } catch (StoreException e) {
            watches.decrementAndGet();
            throw e;
        }
        return watches::decrementAndGet;
    }

    private void requireWithinLimit(String what, long used, long more, long most) {
        if (more > 0 && !isWithin(used + more, most)) {
            throw new StoreException(
                    ErrorCode.QUOTA_EXCEEDED,
                    what + " of namespace \"" + namespace + "\": " + used + " used and " + more
                            + " more requested (expected: at most " + most
                            + "; delete some, or ask an administrator to raise the quota)",
                    Map.of("limit", String.valueOf(most), "used", String.valueOf(used)),
                    null);
        }
    }

    private static boolean isWithin(long used, long most) {
        return most == 0 || used <= most;
    }
}
