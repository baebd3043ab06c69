package dev.store.raft.watch;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state and the buffer of one watcher in the hub.
 *
 * <p>It moves from SNAPSHOT to CATCHING_UP to LIVE. It returns from LIVE to CATCHING_UP when its buffer overflows or
 * the keyspace is replaced. A LIVE watcher is up to date, like a synced watcher in etcd, and the hub's dispatcher
 * thread adds every event. Otherwise events are added by a <em>fill</em>, which is a read of one page from
 * {@link #next} onward. At most one fill is in flight, and a fill starts only when the buffer has room. Only the
 * dispatcher makes a watcher LIVE, and only between two revisions. That is why no event can be lost between the history
 * and the live path.
 */
final class HubWatcher implements Watcher {
    enum Phase {
        SNAPSHOT,
        CATCHING_UP,
        LIVE,
        ENDED
    }

    /** The services that a watcher needs from its hub. */
    interface Hub {
        WatchOptions options();

        /** Schedules a fill for the watcher. */
        void fill(HubWatcher watcher);

        /** Schedules the response to a progress request. */
        void progress(HubWatcher watcher);

        /** Schedules the removal of the watcher. */
        void closed(HubWatcher watcher);

        /** The last revision that readers can see; 0 if it is unknown. */
        long currentRevision();
    }

    private final WatchSpec spec;
    private final Interest interest;
    private final Runnable onReadable;
    private final Hub hub;

    // Used only by the dispatcher.
    int topicSlot = -1;
    boolean counted = true;
    boolean toWake;
    long lastOfferNanos;
    ProgressScheduler.@Nullable Due progressDue;

    // Used only by the fill in flight, of which there is at most one.
    final SnapshotCursor snapshotCursor = new SnapshotCursor();
    int failedReads;
    /** The key up to which the revision at {@link #next} is already buffered; null if none of it is. */
    @Nullable
    ByteString begunUpTo;

    // Guarded by this.
    private final WatchBuffer buffer = new WatchBuffer();
    private Phase phase;
    // The first revision that has not been added to the buffer.
    private long next;
    // Whether the consumer's last poll found nothing. Only then does it need to be woken.
    private boolean waiting;
    private boolean filling = true;
    private boolean progressOwed;
    private boolean progressQueued;
    private long progressTarget;

    /** Creates a watcher that starts at a revision, or with a snapshot if the spec asks for one. */
    HubWatcher(WatchSpec spec, long startRevision, Runnable onReadable, Hub hub) {
        this.spec = spec;
        this.interest = Interest.of(spec);
        this.onReadable = onReadable;
        this.hub = hub;
        this.phase = spec.snapshot() ? Phase.SNAPSHOT : Phase.CATCHING_UP;
        this.next = startRevision;
    }

    WatchSpec spec() {
        return spec;
    }

    Interest interest() {
        return interest;
    }

    synchronized Phase phase() {
        return phase;
    }

    /** The first revision that has not been added to the buffer. While LIVE, earlier revisions are ignored. */
    synchronized long next() {
        return next;
    }

    synchronized int bufferedBytes() {
        return buffer.bytes();
    }

    // --- Called by the consumer. ---

    @Override
    public @Nullable WatchOutput poll(int maxBytes) {
        WatchBuffer.Taken taken;
        boolean fill;
        synchronized (this) {
            taken = buffer.take(maxBytes, spec.fragment());
            waiting = taken == null;
            fill = startFill();
        }
        if (fill) {
            hub.fill(this);
        }
        return taken == null ? null : taken.output();
    }

    @Override
    public void requestProgress() {
        long target = hub.currentRevision();
        synchronized (this) {
            // A watcher with a future start revision is up to date only once that revision is reached.
            progressTarget = Math.max(progressTarget, Math.max(target, spec.startRevision() - 1));
            if (progressQueued || phase == Phase.ENDED) {
                return;
            }
            progressQueued = true;
        }
        hub.progress(this);
    }

    @Override
    public void close() {
        synchronized (this) {
            phase = Phase.ENDED;
            buffer.clear();
        }
        hub.closed(this);
    }

    void signal() {
        onReadable.run();
    }

    // --- Called by the dispatcher. ---

    /** Whether the consumer must be woken, because it is waiting and the buffer is not empty. */
    synchronized boolean wakes() {
        boolean wakes = waiting && !buffer.isEmpty();
        waiting &= !wakes;
        return wakes;
    }

    /** Adds the events of a new revision. Returns false if the buffer was full and the watcher fell behind instead. */
    synchronized boolean offer(Delivery delivery, long currentRevision) {
        if (phase != Phase.LIVE || delivery.revision() < next) {
            return true;
        }
        if (buffer.fits(1, delivery.bytes(), hub.options())) {
            buffer.add(delivery);
            next = delivery.revision() + 1;
            return true;
        }
        WatchBuffer.Dropped dropped = buffer.dropEvents();
        next = dropped.firstRevision() == 0 ? delivery.revision() : dropped.firstRevision();
        progressOwed |= dropped.progress();
        phase = Phase.CATCHING_UP;
        buffer.add(new Buffered.Mark(new WatchOutput.Lagging(next - 1, currentRevision)));
        return false;
    }

    /**
     * Switches a LIVE watcher to catching up, after it was offered everything up to a revision. Returns true if a fill
     * must be started.
     */
    synchronized boolean suspend(long offeredRevision) {
        if (phase != Phase.LIVE) {
            return false;
        }
        next = Math.max(next, offeredRevision + 1);
        phase = Phase.CATCHING_UP;
        // If the consumer is not waiting, its next poll starts the fill.
        return waiting && startFill();
    }

    /**
     * Makes the watcher LIVE by adding all deliveries that it lacks. Returns false if they do not fit or the watcher is
     * closed.
     *
     * @param missing its deliveries for the revisions from {@link #next} up to the dispatched one
     */
    synchronized boolean goLive(List<Delivery> missing, long dispatchedRevision) {
        if (phase != Phase.CATCHING_UP) {
            return false;
        }
        long size = 0;
        for (Delivery delivery : missing) {
            size += delivery.bytes();
        }
        if (!buffer.fits(missing.size(), size, hub.options())) {
            return false;
        }
        missing.forEach(buffer::add);
        next = Math.max(next, dispatchedRevision + 1);
        phase = Phase.LIVE;
        filling = false;
        if (progressOwed) {
            progressOwed = false;
            buffer.add(new Buffered.Mark(new WatchOutput.Progress(dispatchedRevision)));
        }
        return true;
    }

    /**
     * Responds to a progress request. Returns false if the revision that was visible at the request has not been
     * dispatched yet.
     */
    synchronized boolean respondToProgressRequest(long dispatchedRevision) {
        if (phase != Phase.ENDED && progressTarget > dispatchedRevision) {
            return false;
        }
        progressQueued = false;
        offerProgress(dispatchedRevision, true);
        return true;
    }

    /**
     * Adds a progress notification for the dispatched revision. If the watcher is not up to date, a requested
     * notification is deferred until it is.
     */
    synchronized void offerProgress(long dispatchedRevision, boolean requested) {
        if (phase == Phase.LIVE && dispatchedRevision >= spec.startRevision() - 1) {
            buffer.add(new Buffered.Mark(new WatchOutput.Progress(dispatchedRevision)));
        } else {
            progressOwed |= requested;
        }
    }

    /** Cancels the watch with a final output. Returns false if it was already canceled or closed. */
    synchronized boolean cancel(long revision, ErrorCode code, String message, long compactRevision) {
        if (phase == Phase.ENDED) {
            return false;
        }
        phase = Phase.ENDED;
        buffer.add(new Buffered.Mark(new WatchOutput.Canceled(revision, code, message, compactRevision)));
        return true;
    }

    // --- Called by the fill. ---

    /** Adds the first output. */
    synchronized void begin(WatchOutput.Created created) {
        if (phase != Phase.ENDED) {
            buffer.add(new Buffered.Mark(created));
        }
    }

    /** Adds deliveries from the history, which has now been scanned up to a revision. */
    synchronized void filled(List<Delivery> deliveries, long throughRevision) {
        if (phase == Phase.CATCHING_UP) {
            deliveries.forEach(buffer::add);
            next = throughRevision + 1;
        }
    }

    /** Adds a page of the snapshot. */
    synchronized void filled(Buffered.Entries entries) {
        if (phase == Phase.SNAPSHOT && !entries.encoded().isEmpty()) {
            buffer.add(entries);
        }
    }

    /** Marks the snapshot as complete, and continues with the changes after it. */
    synchronized void snapshotComplete(long revision) {
        if (phase == Phase.SNAPSHOT) {
            buffer.add(new Buffered.Mark(new WatchOutput.SnapshotComplete(revision)));
            next = revision + 1;
            phase = Phase.CATCHING_UP;
        }
    }

    /** Finishes a fill. Returns true if the next one must be started at once. */
    synchronized boolean endFill() {
        filling = false;
        return startFill();
    }

    private boolean startFill() {
        boolean reads = phase == Phase.SNAPSHOT || phase == Phase.CATCHING_UP;
        boolean room = buffer.deliveries() < hub.options().bufferRevisions() / 2
                && buffer.bytes() < hub.options().pageBytes();
        if (!reads || !room || filling) {
            return false;
        }
        filling = true;
        return true;
    }
}
