package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.OrderedStore;
import dev.store.raft.storage.RowCursor;
import dev.store.raft.storage.WriteBatchBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Deletes the rows that a compaction has made unreadable (physical compaction).
 *
 * <p>The compaction itself is the replicated {@code Compact} command, which only advances the compaction revision. The
 * unreadable rows are no longer part of the visible state. So each member deletes them at its own pace, in small
 * batches, without blocking the apply thread, and stores its progress with each batch. The work is one pass over the
 * revision log between two compaction revisions: each change there names the record that it replaced, which is now
 * unreachable.
 *
 * <p>The latest change of each key stays, because the state at the compaction revision can still be read. A deletion at
 * exactly that revision also stays, because its event can still be watched (losing it was etcd #18089 and #19179).
 */
public final class PhysicalCompactor {
    private static final int ROWS_PER_BATCH = 1_000;
    /**
     * The minimum number of removed bytes for which files are rewritten. Smaller amounts are left to RocksDB's own
     * compactions.
     */
    static final long RECLAIM_BYTES = 16 << 20;

    /**
     * The removed bytes must also be at least the total file size divided by this, which bounds the cost of a rewrite
     * per byte freed.
     */
    private static final int RECLAIM_SHARE = 4;

    /** The sizes of this many deletions are looked up. After that, only one in {@link #MEASURED_SHARE} is sampled. */
    private static final int MEASURED_DELETIONS = 10_000;

    private static final int MEASURED_SHARE = 50;

    private final OrderedStore store;
    private final Executor executor;
    private final Consumer<Throwable> onFailure;
    private final AtomicBoolean running = new AtomicBoolean();
    private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private volatile long wanted;
    private volatile long done;
    private volatile boolean stopped;
    /**
     * The bytes removed since files were last rewritten. They are counted here because tombstones are so small that
     * RocksDB leaves gigabytes under a few thousand of them. It is an estimate: a removed version is not read again,
     * but assumed to be as large as the version that replaced it. Its size is looked up only if a deletion replaced it.
     */
    private long removedBytes;

    /**
     * The part of those bytes that belonged to deleted keys. The same amount lies under tombstones in the table of
     * current records.
     */
    private long deletedBytes;
    /** The number of deletions in this pass. */
    private int deletions;

    public PhysicalCompactor(OrderedStore store, Executor executor, Consumer<Throwable> onFailure) {
        this.store = store;
        this.executor = executor;
        this.onFailure = onFailure;
        byte[] row = store.latest().get(Rows.META_PHYSICAL);
        this.done = row == null ? 0 : Rows.getLong(row, 0);
    }

    /** Starts to remove all versions that were superseded at or below this revision. */
    public void compactTo(long revision) {
        if (revision > done) {
            wanted = revision;
            if (running.compareAndSet(false, true)) {
                executor.execute(this::run);
            }
        }
    }

    /** The revision up to which unreadable rows have been removed. */
    public long done() {
        return done;
    }

    /** Completes when the unreadable rows up to a revision are removed. Fails if this keyspace is closed first. */
    public CompletableFuture<Void> await(long revision) {
        synchronized (waiting) {
            if (revision <= done) {
                return CompletableFuture.completedFuture(null);
            }
            return stopped
                    ? CompletableFuture.failedFuture(stoppedBefore(revision))
                    : waiting.computeIfAbsent(revision, r -> new CompletableFuture<>());
        }
    }

    public void stop() {
        NavigableMap<Long, CompletableFuture<Void>> left;
        synchronized (waiting) {
            stopped = true;
            left = new TreeMap<>(waiting);
            waiting.clear();
        }
        left.forEach((revision, future) -> future.completeExceptionally(stoppedBefore(revision)));
    }

    private static StoreException stoppedBefore(long revision) {
        return new StoreException(
                ErrorCode.NOT_READY,
                "history up to revision " + revision
                        + " is compacted, but its rows are not removed yet: this member is stopping, or has"
                        + " installed a snapshot");
    }

    private void run() {
        try {
            while (!stopped && done < wanted) {
                pass(done, wanted);
            }
        } catch (RuntimeException e) {
            if (!stopped) {
                onFailure.accept(e);
            }
        } finally {
            running.set(false);
        }
        if (!stopped && done < wanted) {
            compactTo(wanted);
        }
    }

    /** Removes the rows that became unreadable when the compaction revision moved from {@code from} to {@code to}. */
    private void pass(long from, long to) {
        WriteBatchBuffer batch = new WriteBatchBuffer();
        long reached = from;
        deletions = 0;
        try (OrderedReader reader = store.snapshot();
                RowCursor rows = reader.cursor(Rows.revisionStart(from), Rows.revisionStart(to + 1))) {
            for (boolean valid = rows.first(); valid && !stopped; valid = rows.next()) {
                long revision = Rows.revisionOf(rows.key());
                if (batch.count() >= ROWS_PER_BATCH) {
                    // All rows of `reached` have been processed once the next revision begins, except that a resumed
                    // pass handles its deletions again. A revision may have any number of rows; a partly processed one
                    // is repeated after a restart.
                    write(batch, revision == reached ? done : reached);
                }
                reached = revision;
                remove(batch, reader, rows, from, to);
            }
        }
        if (!stopped) {
            write(batch, to);
            reclaim(to);
            complete();
        }
    }

    private void remove(WriteBatchBuffer batch, OrderedReader reader, RowCursor rows, long from, long to) {
        long revision = Rows.revisionOf(rows.key());
        ByteString key = Rows.keyOfRevision(rows.key());
        LoggedChange change = LoggedChange.decode(rows.value());
        if (revision > from && change.previousRevision() != 0) {
            byte[] previous = Rows.revision(change.previousRevision(), key);
            if (change.current() == null) {
                long size = deletedSize(reader, previous);
                removedBytes += size;
                deletedBytes += size;
            } else {
                removedBytes += rows.value().length;
            }
            batch.delete(previous);
            batch.delete(Rows.history(key, change.previousRevision()));
        }
        if (change.current() == null && revision < to) {
            batch.delete(Rows.revision(revision, key));
            batch.delete(Rows.history(key, revision));
        }
    }

    /**
     * Estimates the size of a deleted row by sampling, because looking up half a million rows would dominate the pass.
     */
    private long deletedSize(OrderedReader reader, byte[] row) {
        int share = deletions++ < MEASURED_DELETIONS ? 1 : MEASURED_SHARE;
        if (deletions % share != 0) {
            return 0;
        }
        byte[] deleted = reader.get(row);
        return deleted == null ? 0 : (long) share * deleted.length;
    }

    private void write(WriteBatchBuffer batch, long progress) {
        byte[] row = new byte[8];
        Rows.putLong(row, 0, progress);
        batch.put(Rows.META_PHYSICAL, row);
        store.write(batch);
        batch.clear();
        done = progress;
    }

    private void reclaim(long to) {
        if (removedBytes >= RECLAIM_BYTES && removedBytes >= store.stats().diskBytes() / RECLAIM_SHARE) {
            if (deletedBytes >= RECLAIM_BYTES) {
                store.reclaim(Rows.table('c'), Rows.table('d'));
            }
            removedBytes = 0;
            deletedBytes = 0;
            store.reclaim(Rows.table('h'), Rows.table('i'));
            store.reclaim(Rows.table('r'), Rows.revisionStart(to));
        }
    }

    private void complete() {
        synchronized (waiting) {
            var reached = waiting.headMap(done, true);
            reached.values().forEach(future -> future.complete(null));
            reached.clear();
        }
    }
}
