package dev.store.api.client;

import dev.store.api.error.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A watch listener that records its callbacks and checks the watch invariants. */
final class WatchRecorder implements WatchListener {
    final List<String> callbacks = new ArrayList<>();
    /** Values of the entries of the last snapshot. */
    final List<String> snapshot = new ArrayList<>();
    /** Values of the events since the start or the last snapshot. */
    final List<String> events = new ArrayList<>();

    int snapshotsStarted;
    int interruptions;
    long revision;
    long snapshotRevision;
    boolean closed;

    @Nullable
    StoreException cause;

    private boolean inSnapshot;
    private boolean partial;

    private synchronized void record(String what) {
        check(!closed, "no callback after onClosed, but got: " + what);
        callbacks.add(what);
        notifyAll();
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }

    @Override
    public synchronized void onEvents(WatchEvents batch) {
        check(!inSnapshot, "no events within a snapshot");
        for (WatchEvent event : batch.events()) {
            boolean ordered = event.revision() > revision || (partial && event.revision() == revision);
            if (!ordered || event.revision() > batch.revision()) {
                throw new AssertionError("out of order after revision " + revision + ": " + event + " in " + batch);
            }
            events.add(event.entry().utf8());
        }
        check(batch.revision() >= revision, "revision only rises");
        revision = batch.revision();
        partial = !batch.complete();
        record("events " + revision);
    }

    @Override
    public synchronized void onCreated(long startRevision) {
        check(callbacks.stream().allMatch(t -> t.startsWith("interrupted")), "created comes first");
        record("created " + startRevision);
    }

    @Override
    public synchronized void onSnapshotStarted() {
        snapshotsStarted++;
        inSnapshot = true;
        snapshot.clear();
        events.clear();
        revision = 0;
        partial = false;
        record("snapshot");
    }

    @Override
    public synchronized void onSnapshotEntries(List<Entry> entries) {
        check(inSnapshot, "entries only within a snapshot");
        for (Entry entry : entries) {
            snapshot.add(entry.utf8());
        }
        record("entries");
    }

    @Override
    public synchronized void onSnapshotComplete(long complete) {
        check(inSnapshot, "complete once");
        inSnapshot = false;
        revision = complete;
        snapshotRevision = complete;
        record("complete " + complete);
    }

    @Override
    public synchronized void onProgress(long reached) {
        check(!partial && reached >= revision, "progress " + reached + " after " + revision);
        revision = reached;
        record("progress " + reached);
    }

    @Override
    public synchronized void onInterrupted(StoreException failure) {
        interruptions++;
        record("interrupted");
    }

    @Override
    public synchronized void onClosed(@Nullable StoreException failure) {
        record("closed");
        closed = true;
        cause = failure;
        notifyAll();
    }

    /** Waits up to 60 s until the condition is true. */
    synchronized void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw new AssertionError("revision " + revision + ", closed " + closed + " " + cause + ", told "
                        + callbacks.subList(Math.max(0, callbacks.size() - 20), callbacks.size()));
            }
            wait(left);
        }
    }

    void awaitRevision(long wanted) throws InterruptedException {
        await(() -> revision >= wanted && !partial && !inSnapshot);
    }
}
