package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchProgressRequest;
import dev.store.api.v1.WatchResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A watch of keys, which passes the responses of successive streams to its listener. Only the tasks of its loop use its fields. */
final class ResumableWatch implements Watch, ResumingStream.Owner<WatchProgressRequest, WatchResponse> {
    private final ClientContext client;
    private final WatchPlan plan;
    private final WatchListener listener;
    private final WatchPosition position;
    private final ResumingStream<WatchProgressRequest, WatchResponse> loop;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The place on the stream that was opened last. */
    private WatchStream.@Nullable Slot slot;

    /** Whether onCreated was called. A resumed watch does not repeat it. */
    private boolean created;

    /** Whether onInterrupted was called since a member last accepted the watch. */
    private boolean interrupted;

    /** Whether this watch has ever blocked a shared stream, and therefore gets a dedicated one. */
    private boolean slow;

    /** Whether the application's progress request has no response yet, so that the next stream must repeat it. */
    private boolean progressRequested;

    /** Whether the watch has requested progress itself, to learn when it has the events that it missed. */
    private boolean catchingUp;

    /** How many streams in a row could not connect. */
    private int unreachable;

    ResumableWatch(CallScope scope, WatchPlan plan, WatchListener listener) {
        this.client = scope.context;
        this.plan = plan;
        this.listener = listener;
        this.position = new WatchPosition(plan.create(), plan.deliversFragments());
        Executor chosen = plan.chosenExecutor();
        this.loop = new ResumingStream<>(
                new Calls(scope), RetryTable.WATCH, chosen != null ? chosen : client.workers(), this);
    }

    Watch start() {
        loop.start();
        return this;
    }

    @Override
    public Calls.Stream<WatchProgressRequest> open(Calls.StreamListener<WatchResponse> responses) {
        slow |= slot != null && slot.evicted();
        WatchStream.Slot opened = client.watches().watch(position.attach(plan.create()), slow, responses);
        slot = opened;
        catchingUp = !position.inSnapshot() && position.next() != 0;
        if (progressRequested || catchingUp) {
            opened.send(WatchProgressRequest.getDefaultInstance());
        }
        return opened;
    }

    @Override
    public void onMessage(WatchResponse response) {
        if (response.hasCreated()) {
            created(response.getCreated().getStartRevision());
        } else if (response.hasLagging()) {
            listener.onLagging(
                    response.getLagging().getBehindRevision(),
                    response.getLagging().getCurrentRevision());
        } else if (response.getSnapshotComplete()) {
            position.snapshotComplete(response.getRevision());
            plan.session().saw(response.getRevision());
            loop.caughtUp();
            listener.onSnapshotComplete(response.getRevision());
        } else if (response.getSnapshotEntriesCount() > 0) {
            listener.onSnapshotEntries(Entry.listOf(response.getSnapshotEntriesList()));
        } else if (response.getProgress()) {
            progress(response.getRevision());
        } else {
            events(response);
        }
        Objects.requireNonNull(slot).handled();
    }

    private void created(long startRevision) {
        position.created(startRevision);
        interrupted = false;
        unreachable = 0;
        if (!catchingUp && !position.inSnapshot()) {
            loop.caughtUp();
        }
        if (!created) {
            created = true;
            listener.onCreated(startRevision);
        }
        if (position.inSnapshot()) {
            listener.onSnapshotStarted();
        }
    }

    private void progress(long revision) {
        boolean wanted = progressRequested || !catchingUp;
        if (catchingUp) {
            catchingUp = false;
            loop.caughtUp();
        }
        if (position.progress(revision) && wanted) {
            progressRequested = false;
            plan.session().saw(revision);
            listener.onProgress(revision);
        }
    }

    private void events(WatchResponse response) {
        try {
            WatchEvents events = position.events(response);
            if (events != null) {
                plan.session().saw(events.complete() ? events.revision() : events.revision() - 1);
                listener.onEvents(events);
            }
        } catch (WatchPosition.RevisionTooLarge e) {
            loop.end(new StoreException(ErrorCode.RESULT_TOO_LARGE, String.valueOf(e.getMessage())));
        }
    }

    @Override
    public @Nullable Duration recover(StoreException error) {
        if (error.code() != ErrorCode.COMPACTED || !plan.resnapshots()) {
            return null;
        }
        position.startOver();
        return Duration.ZERO;
    }

    @Override
    public void onInterrupted(StoreException cause) {
        if (!interrupted && cause.code() != ErrorCode.COMPACTED) {
            interrupted = true;
            listener.onInterrupted(cause);
        }
        unreachable = cause.code() == ErrorCode.UNREACHABLE ? unreachable + 1 : 0;
        if (client.failFast() && unreachable >= client.endpoints().size()) {
            loop.end(cause);
        }
    }

    @Override
    public void onEnded(@Nullable StoreException cause) {
        try {
            listener.onClosed(cause);
        } finally {
            if (cause == null) {
                closed.complete(null);
            } else {
                closed.completeExceptionally(cause);
            }
        }
    }

    @Override
    public void requestProgress() {
        loop.execute(() -> {
            progressRequested = true;
            loop.send(WatchProgressRequest.getDefaultInstance());
        });
    }

    @Override
    public boolean stale() {
        return loop.stale();
    }

    @Override
    public Optional<StoreException> error() {
        return loop.error();
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed.copy();
    }

    @Override
    public void close() {
        loop.end(null);
    }
}
