package dev.store.server.core.quota;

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
    private final ChangeRate rate;
    private final AtomicInteger watches = new AtomicInteger();
    private volatile Quota quota;

    /** What was counted, with all changes since; null until then. Changed while this is locked. */
    private volatile @Nullable Size size;

    /** Changes since the count began, which may be in it. Guarded by this. */
    private List<Change> pending = new ArrayList<>();

    /** What was announced up to this revision is in the count. Guarded by this. */
    private long countedAt;

    private record Change(long revision, Size more, Size less) {}

    Tenant(String namespace, Quota quota, LongSupplier nanoClock) {
        this.namespace = namespace;
        this.quota = quota;
        this.nanoClock = nanoClock;
        this.rate = new ChangeRate(nanoClock.getAsLong());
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

    /** What is stored; null while that is not known. */
    @Nullable
    Size size() {
        return size;
    }

    int watches() {
        return watches.get();
    }

    /** Changes in the last second through this member. */
    long changesPerSecond() {
        return rate.lastSecond(nanoClock.getAsLong());
    }

    /** Takes a change over, on the apply thread. */
    synchronized void changed(KeyEvent event) {
        Size more = Size.of(event.scopedKey(), event.current());
        Size less = Size.of(event.scopedKey(), event.previous());
        Size known = size;
        if (event.revision() <= countedAt) {
            return;
        }
        if (known == null) {
            pending.add(new Change(event.revision(), more, less));
        } else {
            size = known.plus(more).minus(less);
        }
    }

    /** All is to be counted anew; what was known before does not count any more. */
    synchronized void forget() {
        size = null;
        countedAt = 0;
        pending = new ArrayList<>();
    }

    /** Takes over what there was at a revision. */
    synchronized void counted(Size all, long revision) {
        Size known = all;
        for (Change change : pending) {
            if (change.revision > revision) {
                known = known.plus(change.more).minus(change.less);
            }
        }
        pending = new ArrayList<>();
        // Readers are shown changes a moment before this is told of them.
        countedAt = revision;
        size = known;
    }

    /** Fails if there are too many changes a second. */
    void demandRate() {
        long most = quota.getChangesPerSecond();
        long retryAfterMs = rate.take(most, nanoClock.getAsLong());
        if (retryAfterMs > 0) {
            throw new StoreException(
                    ErrorCode.QUOTA_RATE,
                    "changes a second of namespace \"" + namespace + "\": more than " + most
                            + " (expected: at most that; again in " + retryAfterMs + " ms)",
                    Map.of("retry_after_ms", String.valueOf(retryAfterMs)),
                    null);
        }
    }

    /** Whether there is room for so much more, as far as that is known. */
    boolean hasRoom(Size more) {
        Size known = size;
        return known == null
                || (isWithin(known.keys() + more.keys(), quota.getKeys())
                        && isWithin(known.bytes() + more.bytes(), quota.getBytes()));
    }

    /** Fails if there is no room for so much more; what needs no more of something passes. */
    void demandRoom(Size more) {
        Size known = size;
        if (known != null) {
            demand("keys", known.keys(), more.keys(), quota.getKeys());
            demand("bytes", known.bytes(), more.bytes(), quota.getBytes());
        }
    }

    void demandLeases(long used, long more) {
        demand("leases", used, more, quota.getLeases());
    }

    /** Counts one more watch; returns what takes it off again. */
    Runnable watch() {
        int now = watches.incrementAndGet();
        try {
            demand("watches", now - 1L, 1, quota.getWatches());
        } catch (StoreException e) {
            watches.decrementAndGet();
            throw e;
        }
        return watches::decrementAndGet;
    }

    private void demand(String what, long used, long more, long most) {
        if (more > 0 && !isWithin(used + more, most)) {
            throw new StoreException(
                    ErrorCode.QUOTA_EXCEEDED,
                    what + " of namespace \"" + namespace + "\": " + used + " and " + more + " more (expected: at most "
                            + most + "; delete some, or have the limit raised)",
                    Map.of("limit", String.valueOf(most), "used", String.valueOf(used)),
                    null);
        }
    }

    private static boolean isWithin(long used, long most) {
        return most == 0 || used <= most;
    }
}
