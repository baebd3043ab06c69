package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.HistoryQuery;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RevisionEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads data for watchers that are not up to date (etcd's unsynced watchers). A page comes from the watcher's initial
 * snapshot, from the in-memory ring buffer of recent revisions, or from the history. Each task reads one page for one
 * watcher, and is queued behind the other watchers' tasks, so that none starves.
 */
final class CatchUp {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final int MAX_FAILED_READS = 5;

    /**
     * A larger revision is fragmented even if the watch did not ask for that. An ordinary client accepts no larger
     * message, and the member would hold one copy for each such watcher.
     */
    private static final int WHOLE_BYTES = Limits.PAGE_BYTES;

    private final WatchSource source;
    private final WatchOptions options;
    private final WatchThreads threads;
    private final RecentRevisions recent;
    private final Arrivals arrivals;
    private final QuietIntervals quiet = new QuietIntervals();

    CatchUp(WatchSource source, WatchOptions options, WatchThreads threads, RecentRevisions recent, Arrivals arrivals) {
        this.source = source;
        this.options = options;
        this.threads = threads;
        this.recent = recent;
        this.arrivals = arrivals;
    }

    /** Schedules the read of the next page, for a watcher whose fill has been started. */
    void submit(HubWatcher watcher) {
        try {
            threads.catchUp().execute(() -> run(watcher));
        } catch (RejectedExecutionException e) {
            LOG.debug("the watch hub was closed while a watcher was catching up", e);
        }
    }

    private void run(HubWatcher watcher) {
        try {
            switch (watcher.phase()) {
                case SNAPSHOT -> readSnapshot(watcher);
                case CATCHING_UP -> readChanges(watcher);
                // If the watcher has fallen behind again meanwhile, the next fill starts at once.
                case LIVE, ENDED -> filled(watcher);
            }
            watcher.failedReads = 0;
        } catch (StoreException e) {
            failed(watcher, e);
        } catch (RuntimeException e) {
            failed(watcher, e);
        }
    }

    private void readSnapshot(HubWatcher watcher) {
        SnapshotCursor snapshotCursor = watcher.snapshotCursor;
        SnapshotCursor.Page page;
        try (KeyspaceView view = source.view()) {
            if (snapshotCursor.revision() < 0) {
                snapshotCursor.begin(view);
                watcher.begin(new WatchOutput.Created(snapshotCursor.revision(), snapshotCursor.revision() + 1));
            }
            page = snapshotCursor.read(view, watcher.spec().range(), options.pageBytes());
        }
        watcher.filled(page.entries());
        if (page.last()) {
            watcher.snapshotComplete(snapshotCursor.revision());
            arrived(watcher);
        } else {
            filled(watcher);
        }
    }

    private void readChanges(HubWatcher watcher) {
        if (watcher.begunUpTo != null || !readRing(watcher)) {
            readHistory(watcher);
        }
        if (watcher.begunUpTo == null && recent.reaches(watcher.next())) {
            arrived(watcher);
        } else {
            filled(watcher);
        }
    }

    /**
     * Fills the watcher's buffer from the ring of recent revisions. Returns false if the ring does not reach back far enough, or if
     * a whole page of it has nothing for the watcher: unlike the ring, the history can skip other keys' changes.
     */
    private boolean readRing(HubWatcher watcher) {
        long from = quiet.skip(query(watcher.spec()), watcher.next());
        int pageRevisions = options.bufferRevisions() / 2 + 1;
        List<SharedRevision> fromRing = recent.from(from, pageRevisions);
        if (fromRing == null) {
            watcher.filled(List.of(), from - 1);
            return false;
        }
        List<Delivery> found = new ArrayList<>();
        long through = from - 1;
        int bytes = 0;
        for (SharedRevision revision : fromRing) {
            Delivery delivery = revision.matching(watcher.interest());
            if (delivery != null) {
                if (!found.isEmpty() && bytes + delivery.bytes() > options.pageBytes()) {
                    break;
                }
                found.add(delivery);
                bytes += delivery.bytes();
            }
            through = revision.revision();
        }
        watcher.filled(found, through);
        // The ring may still have revisions that the history has compacted.
        return !found.isEmpty()
                || fromRing.size() < pageRevisions
                || through < source.history().compactRevision();
    }

    /** Fills the watcher's buffer from the storage. */
    private void readHistory(HubWatcher watcher) {
        long from = watcher.next();
        History history = source.history();
        Interest interest = watcher.interest();
        long current = history.currentRevision();
        if (from > current) {
            // The start revision is in the future, or the keyspace has not caught up yet. The dispatcher continues from
            // here.
            return;
        }
        ByteString begun = watcher.begunUpTo;
        HistoryQuery query = query(watcher.spec());
        History.HistoryPage page = history.read(query, from, begun, current);
        if (begun == null) {
            quiet.add(query, from, page);
        }
        ByteString brokenOff = page.resumeAfterKey();
        if (page.throughRevision() < from && brokenOff == null) {
            throw new IllegalStateException("history: scanned through revision " + page.throughRevision()
                    + " (expected: at least " + from + ")");
        }
        List<Delivery> found = new ArrayList<>();
        for (RevisionEvents revision : page.revisions()) {
            Delivery delivery = new SharedRevision(revision).matching(interest);
            if (delivery != null) {
                boolean part = brokenOff != null && revision.revision() > page.throughRevision();
                boolean last = begun != null && revision.revision() == from;
                found.add(
                        part
                                ? delivery.as(Delivery.Extent.PART)
                                : last ? delivery.as(Delivery.Extent.LAST_PART) : delivery);
            }
        }
        watcher.filled(found, page.throughRevision());
        watcher.begunUpTo = brokenOff;
    }

    private HistoryQuery query(WatchSpec spec) {
        int part = spec.fragment() ? options.pageBytes() : WHOLE_BYTES;
        return new HistoryQuery(spec.range(), spec.puts(), spec.deletes(), spec.previous(), options.pageBytes(), part);
    }

    private void filled(HubWatcher watcher) {
        wake(watcher);
        if (watcher.endFill()) {
            submit(watcher);
        }
    }

    private void arrived(HubWatcher watcher) {
        wake(watcher);
        arrivals.arrived(watcher);
    }

    private static void wake(HubWatcher watcher) {
        if (watcher.wakes()) {
            watcher.signal();
        }
    }

    private void failed(HubWatcher watcher, RuntimeException failure) {
        StoreException known = failure instanceof StoreException store ? store : null;
        if (known != null && known.code().retryable()) {
            // There is no keyspace while a snapshot is being installed. The data will be available soon.
            threads.timer().schedule(() -> submit(watcher), RETRY);
            return;
        }
        if (known == null && ++watcher.failedReads < MAX_FAILED_READS) {
            LOG.warn("a read for a watcher failed; retrying", failure);
            threads.timer().schedule(() -> submit(watcher), RETRY);
            return;
        }
        cancel(watcher, known, failure);
    }

    private void cancel(HubWatcher watcher, @Nullable StoreException known, RuntimeException failure) {
        if (known == null) {
            LOG.error("a read for a watcher failed repeatedly; canceling the watch", failure);
        }
        ErrorCode code = known == null ? ErrorCode.INTERNAL : known.code();
        long compacted = code == ErrorCode.COMPACTED ? source.history().compactRevision() : 0;
        arrivals.canceled(watcher, code, String.valueOf(failure.getMessage()), compacted);
    }

    /** Receives the watchers whose catch-up has finished. */
    interface Arrivals {
        /** The watcher is close enough for the dispatcher to make it live. Its fill is still marked as running. */
        void arrived(HubWatcher watcher);

        /** The watcher cannot be served. */
        void canceled(HubWatcher watcher, ErrorCode code, String message, long compactRevision);
    }
}
