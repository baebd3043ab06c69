package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.RevisionEvents;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.Command;
import dev.store.raft.watch.WatchSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the in-memory {@linkplain RecordView views} up to date with the state that this member has applied. It loads
 * them from the keyspace, then delivers each later change exactly once and in order, on a dedicated thread. Other
 * comments call it the feed thread or the view thread.
 *
 * <p>The apply thread only inspects one byte of each changed key. If the views fall too far behind, the queued changes
 * are dropped and the views are reloaded, which bounds memory.
 */
public final class RecordFeed implements AppliedListener, AutoCloseable {
    /** The detail of a {@link #rejection}, which tells it from an overload that passes by itself. */
    public static final String FULL_VIEW = "memory_for";

    private static final Logger LOG = LoggerFactory.getLogger(RecordFeed.class);

    /** If more bytes of changes than this are queued, the views are reloaded instead. */
    private static final long MAX_WAITING_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final Duration RETRY = Duration.ofMillis(20);

    private final List<RecordView> views;
    private final Map<RecordKind, List<RecordView>> viewsByKind = new EnumMap<>(RecordKind.class);
    private final RecordMemoryLimit memoryLimit;
    private final Consumer<Throwable> onFailure;
    private final Thread thread;

    private final Object lock = new Object();
    private final ArrayDeque<Step> waiting = new ArrayDeque<>();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>();
    private @Nullable WatchSource source;
    private long waitingBytes;
    private boolean reload = true;
    private boolean busy;
    private boolean closed;
    /** An additional listener for all changes. It runs on the apply thread. */
    private volatile @Nullable AppliedListener extraListener;

    /** The revision that all views have reached; -1 before the first load. */
    private volatile long reached = -1;

    /** The changes of one applied log entry. */
    private record Step(long revision, List<List<RecordChange>> revisions, long bytes) {}

    private record Waiter(long revision, CompletableFuture<Long> done) implements Comparable<Waiter> {
        @Override
        public int compareTo(Waiter other) {
            return Long.compare(revision, other.revision);
        }
    }

    /**
     * Creates a feed, which does nothing until it is {@linkplain #start started}.
     *
     * @param onFailure called if a view throws; the view may then hold wrong data, so the process must exit
     */
    public RecordFeed(List<RecordView> views, Consumer<Throwable> onFailure) {
        this.views = views.stream()
                .sorted(Comparator.comparing(view -> !view.feedsOthers()))
                .toList();
        for (RecordView view : this.views) {
            view.kinds()
                    .forEach(kind -> viewsByKind
                            .computeIfAbsent(kind, same -> new ArrayList<>())
                            .add(view));
        }
        this.memoryLimit = new RecordMemoryLimit(this.views);
        this.onFailure = onFailure;
        this.thread = new Thread(this::run, "store-views");
        thread.setDaemon(true);
    }

    /** Starts the thread, which loads the views as soon as the keyspace is available. */
    public void start(WatchSource keyspace) {
        synchronized (lock) {
            source = keyspace;
        }
        thread.start();
    }

    /** The memory usage and limit of each view. */
    public List<ViewMemory> memory() {
        return views.stream().map(RecordView::memory).toList();
    }

    /** The error for a command that adds records for which the views have no memory; empty if it may be proposed. */
    Optional<StoreException> rejection(Command command) {
        return memoryLimit.rejection(command);
    }

    /** Sets the check for whether the member's overall memory budget is full. */
    public void setOverallBudget(BooleanSupplier full) {
        memoryLimit.setOverallBudget(full);
    }

    /** The revision that all views have reached; -1 before the first load. */
    public long reached() {
        return reached;
    }

    /**
     * Completes with the views' revision once it is at least the given one. After the timeout it fails with
     * {@code REVISION_NOT_REACHED}, or with {@code NOT_READY} if the views are not loaded yet.
     */
    public CompletableFuture<Long> await(long revision, Duration timeout) {
        long now = reached;
        if (now >= revision && now >= 0) {
            return CompletableFuture.completedFuture(now);
        }
        Waiter waiter = new Waiter(revision, new CompletableFuture<>());
        synchronized (lock) {
            if (closed) {
                return CompletableFuture.failedFuture(stopping());
            }
            waiters.add(waiter);
            // Otherwise the thread checks the waiters after the change that they wait for.
            if (reached >= revision) {
                lock.notifyAll();
            }
        }
        return waiter.done
                .orTimeout(Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    synchronized (lock) {
                        waiters.remove(waiter);
                    }
                    return CompletableFuture.failedFuture(
                            failure instanceof StoreException ? failure : notReached(revision, timeout));
                });
    }

    private static StoreException stopping() {
        return new StoreException(ErrorCode.NOT_READY, "the member is stopping");
    }

    private StoreException notReached(long revision, Duration timeout) {
        return reached < 0
                ? new StoreException(ErrorCode.NOT_READY, "this member has not loaded its views yet")
                : new StoreException(
                        ErrorCode.REVISION_NOT_REACHED,
                        "revision: " + revision + " was not reached within " + timeout.toMillis()
                                + " ms (this member's views are at " + reached + ")");
    }

    /** Sets a listener for all applied changes, including those of user keys. */
    public void setListener(AppliedListener other) {
        extraListener = other;
    }

    @Override
    public void onApplied(List<RevisionEvents> revisions, long currentRevision, long compactRevision) {
        AppliedListener also = extraListener;
        if (also != null) {
            also.onApplied(revisions, currentRevision, compactRevision);
        }
        List<List<RecordChange>> changed = new ArrayList<>();
        long bytes = 0;
        for (RevisionEvents revision : revisions) {
            List<RecordChange> changes = null;
            for (KeyEvent event : revision.events()) {
                RecordChange change = change(event);
                if (change != null) {
                    changes = changes == null ? new ArrayList<>() : changes;
                    changes.add(change);
                    bytes += event.sizeBytes();
                }
            }
            if (changes != null) {
                changed.add(changes);
            }
        }
        synchronized (lock) {
            if (changed.isEmpty() && waiting.isEmpty() && !busy && !reload) {
                // No view is affected, so the views are already at the new revision.
                reached = Math.max(reached, currentRevision);
                if (!waiters.isEmpty()) {
                    lock.notifyAll();
                }
                return;
            }
            waiting.add(new Step(currentRevision, changed, bytes));
            waitingBytes += bytes;
            if (waitingBytes > MAX_WAITING_BYTES) {
                dropQueuedChanges();
            }
            lock.notifyAll();
        }
    }

    @Override
    public void onSnapshotInstalled(long currentRevision, long compactRevision) {
        AppliedListener also = extraListener;
        if (also != null) {
            also.onSnapshotInstalled(currentRevision, compactRevision);
        }
        synchronized (lock) {
            dropQueuedChanges();
            lock.notifyAll();
        }
    }

    private void dropQueuedChanges() {
        waiting.clear();
        waitingBytes = 0;
        reload = true;
    }

    private static @Nullable RecordChange change(KeyEvent event) {
        ByteString scoped = event.scopedKey();
        if (ScopedKey.area(scoped) != ScopedKey.RECORD_AREA) {
            return null;
        }
        ByteString key = ScopedKey.key(scoped);
        Optional<RecordKind> kind = RecordKind.of(key.byteAt(0));
        return kind.isEmpty()
                ? null
                : new RecordChange(
                        ScopedKey.namespace(scoped),
                        kind.get(),
                        key,
                        event.current(),
                        event.revision(),
                        event.atMs(),
                        event.by());
    }

    private void run() {
        try {
            while (turn()) {
                // Runs until the feed is closed.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            LOG.error("a view failed", e);
            onFailure.accept(e);
        }
        List<Waiter> left;
        synchronized (lock) {
            closed = true;
            left = new ArrayList<>(waiters);
            waiters.clear();
        }
        left.forEach(waiter -> waiter.done.completeExceptionally(stopping()));
    }

    private boolean turn() throws InterruptedException {
        Step step = null;
        boolean load = false;
        List<Waiter> due;
        synchronized (lock) {
            busy = false;
            due = takeDue();
            while (due.isEmpty() && !closed && !reload && waiting.isEmpty()) {
                lock.wait();
                due = takeDue();
            }
            if (closed) {
                return false;
            }
            if (due.isEmpty()) {
                load = reload;
                reload = false;
                busy = true;
                step = load ? null : waiting.poll();
                waitingBytes -= step == null ? 0 : step.bytes;
            }
        }
        // Complete them outside the lock, because their continuations run on this thread.
        due.forEach(waiter -> waiter.done.complete(reached));
        if (load) {
            load();
        } else if (step != null && step.revision > reached) {
            apply(step);
        }
        return true;
    }

    private List<Waiter> takeDue() {
        List<Waiter> due = new ArrayList<>();
        while (reached >= 0 && !waiters.isEmpty() && waiters.peek().revision <= reached) {
            due.add(waiters.remove());
        }
        return due;
    }

    private void apply(Step step) {
        for (List<RecordChange> changes : step.revisions) {
            long revision = changes.get(0).revision();
            if (revision > reached) {
                apply(revision, changes);
            }
        }
        reached = Math.max(reached, step.revision);
    }

    private void apply(long revision, List<RecordChange> changes) {
        if (changes.size() == 1) {
            for (RecordView view : viewsOf(changes.get(0).kind())) {
                view.apply(revision, changes);
            }
            return;
        }
        for (RecordView view : views) {
            List<RecordChange> wanted = new ArrayList<>();
            for (RecordChange change : changes) {
                if (viewsOf(change.kind()).contains(view)) {
                    wanted.add(change);
                }
            }
            if (!wanted.isEmpty()) {
                view.apply(revision, wanted);
            }
        }
    }

    private List<RecordView> viewsOf(RecordKind kind) {
        return viewsByKind.getOrDefault(kind, List.of());
    }

    private void load() throws InterruptedException {
        WatchSource keyspace;
        synchronized (lock) {
            keyspace = source;
        }
        if (keyspace == null) {
            throw new IllegalStateException("feed: not started");
        }
        try (KeyspaceView state = keyspace.view()) {
            views.forEach(RecordView::loading);
            state.namespaces().forEach(namespace -> new RecordLoader(state, namespace, viewsByKind).load());
            long revision = state.revision();
            views.forEach(view -> view.loaded(revision));
            reached = revision;
        } catch (StoreException e) {
            // The keyspace is not open yet, or is being replaced by a snapshot. Try again.
            synchronized (lock) {
                reload = true;
            }
            Thread.sleep(RETRY.toMillis());
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            lock.notifyAll();
        }
        try {
            thread.join(5_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
