package dev.store.raft.keyspace.mvcc;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.rows.MetaState;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.OrderedStore;
import dev.store.raft.storage.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Maintains {@link KeyCounts} as entries are applied, so that each page of a long range can report the remaining keys
 * without scanning them. It starts only after a reader has counted many keys by scanning, so members that never get
 * such requests pay nothing.
 *
 * <p>Counts are looked up by the applied index of a view. They become available just after the storage is written, and
 * only for recent entries. If they are unavailable, the keys are counted by a scan.
 */
public final class KeyCountTracker {
    /** A scan that counts more keys than this starts the maintenance of counts. */
    static final int MIN_SCANNED_KEYS = 10_000;

    /** The number of past versions of the counts that are kept. A view asks for its counts soon after it is opened. */
    private static final int MAX_VERSIONS = 64;

    /** The maximum size of the changes that are queued during the initial scan. Beyond it, the attempt is abandoned. */
    private static final long MAX_PENDING_BYTES = 32L << 20;

    /** Roughly how long a view waits for the counts of an entry that is already in the storage. */
    private static final int TIMEOUT_MS = 10;

    private final OrderedStore store;
    private final RecordSource newest;
    private final Executor background;
    private volatile State state = State.IDLE;
    /** The changes of the entries applied since the initial scan began, in order. Guarded by this. */
    private final List<Entry> pending = new ArrayList<>();

    private long pendingBytes;
    /** The versions of the counts, latest last. Guarded by this. */
    private final Deque<Version> versions = new ArrayDeque<>();

    /** The last entry that was recorded, or included in the initial scan. Guarded by this. */
    private long applied;

    private enum State {
        IDLE,
        COUNTING,
        KEPT
    }

    private record Entry(long index, List<RevisionEvents> revisions) {}

    /** The counts that are valid from an index until the next version. */
    private record Version(long index, KeyCounts counts) {}

    public KeyCountTracker(OrderedStore store, Executor background) {
        this.store = store;
        this.newest = new CurrentRecords(store.latest());
        this.background = background;
    }

    /** Records the changes of an entry after it was written to the storage. Called on the apply thread. */
    public void applied(long index, List<RevisionEvents> revisions) {
        if (state != State.IDLE) {
            note(index, revisions);
        }
    }

    private synchronized void note(long index, List<RevisionEvents> revisions) {
        applied = index;
        if (state == State.COUNTING && KeyCounts.affectsCounts(revisions)) {
            pending.add(new Entry(index, revisions));
            for (RevisionEvents revision : revisions) {
                pendingBytes += revision.sizeBytes();
            }
            if (pendingBytes > MAX_PENDING_BYTES) {
                reset();
            }
        } else if (state == State.KEPT) {
            KeyCounts before = versions.getLast().counts();
            KeyCounts after = before.after(revisions);
            if (after != before) {
                // The storage holds exactly this state now, because only this thread changes current records.
                keep(new Version(index, after.divided(newest)));
            }
            notifyAll();
        }
    }

    private void keep(Version moment) {
        versions.addLast(moment);
        if (versions.size() > MAX_VERSIONS) {
            versions.removeFirst();
        }
    }

    /** The counts at an applied index that is visible in the storage; null if they are unavailable. */
    @Nullable
    KeyCounts at(long index) {
        return state == State.KEPT ? known(index) : null;
    }

    private synchronized @Nullable KeyCounts known(long index) {
        if (!awaitApplied(index)) {
            return null;
        }
        var newestFirst = versions.descendingIterator();
        while (newestFirst.hasNext()) {
            Version moment = newestFirst.next();
            if (moment.index() <= index) {
                return moment.counts();
            }
        }
        return null;
    }

    private boolean awaitApplied(long index) {
        try {
            for (int i = 0; i < TIMEOUT_MS && applied < index && state == State.KEPT; i++) {
                wait(1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return applied >= index && state == State.KEPT;
    }

    /** Reports that a reader has counted this many keys by scanning. */
    void counted(long keys) {
        if (keys > MIN_SCANNED_KEYS && state == State.IDLE && begin()) {
            background.execute(this::countAll);
        }
    }

    private synchronized boolean begin() {
        if (state != State.IDLE) {
            return false;
        }
        state = State.COUNTING;
        return true;
    }

    private void countAll() {
        try (OrderedReader reader = store.snapshot()) {
            byte[] row = reader.get(Rows.META_STATE);
            long index = row == null ? 0 : MetaState.decode(row).applied().index();
            try (KeyspaceView.KeyCursor all = new CurrentRecords(reader).cursor(CurrentRecords.EVERYTHING, false)) {
                keepFrom(index, KeyCounts.of(all));
            }
        } catch (StorageException e) {
            // The store was closed, or a file is corrupt. A reader of these keys gets the same error.
            giveUp();
        }
    }

    private synchronized void keepFrom(long index, KeyCounts first) {
        if (state != State.COUNTING) {
            return;
        }
        KeyCounts counts = first;
        long last = index;
        for (Entry entry : pending) {
            if (entry.index() > index) {
                // Buckets are not split here, because the apply thread may already have written later entries.
                counts = counts.after(entry.revisions());
                last = entry.index();
            }
        }
        reset();
        versions.add(new Version(last, counts));
        applied = Math.max(applied, last);
        state = State.KEPT;
    }

    private synchronized void giveUp() {
        reset();
    }

    private void reset() {
        pending.clear();
        pendingBytes = 0;
        versions.clear();
        state = State.IDLE;
    }
}
