package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A resumable watch, which connects its listener to the successive streams that carry it. Its fields are used only
 * within the synchronization context of {@link WatchStreams}.
 */
final class ResumableWatch implements Watch {
    private final WatchPlan plan;
    private final WatchListener listener;
    private final WatchStreams streams;
    private final WatchPosition position;
    private final ListenerQueue delivery;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The stream that carries this watch under watchId; null between streams and after the end. */
    private @Nullable WatchStream stream;

    private long watchId;

    /** Whether onCreated was queued. A resumed watch does not repeat it. */
    private boolean created;

    /** Whether onInterrupted was queued since a member last accepted the watch. */
    private boolean interrupted;

    private boolean slow;

    /** Whether a progress request has no response yet, so that the next stream must repeat it. */
    private boolean progressRequested;

    private boolean ended;

    ResumableWatch(WatchPlan plan, WatchListener listener, WatchStreams streams) {
        this.plan = plan;
        this.listener = listener;
        this.streams = streams;
        this.position = new WatchPosition(plan.create(), plan.deliversFragments());
        this.delivery =
                new ListenerQueue(streams.executorFor(plan.chosenExecutor()), streams::returnCredit, this::broken);
    }

    /** Whether this watch has ever blocked a shared stream, and therefore gets a dedicated one. */
    boolean slow() {
        return slow;
    }

    boolean ended() {
        return ended;
    }

    /** The number of pending listener calls. */
    int waiting() {
        return delivery.waiting();
    }

    /** The number of completed listener calls. */
    long delivered() {
        return delivery.delivered();
    }

    boolean on(WatchStream candidate) {
        return stream == candidate;
    }

    void attach(WatchStream to, long id) {
        stream = to;
        watchId = id;
        to.create(
                this,
                WatchRequest.newBuilder()
                        .setCreate(position.attach(plan.create(), id))
                        .build());
        if (progressRequested) {
            to.requestProgress(id);
        }
    }

    /** Handles the loss of the stream. */
    void detached(StoreException cause) {
        stream = null;
        // Notify once, and skip a blocked listener: repeated connection failures would grow its queue without bound.
        if (!interrupted && delivery.waiting() <= 2 * WatchStream.WINDOW) {
            interrupted = true;
            delivery.add(() -> listener.onInterrupted(cause), null);
        }
    }

    /** Moves from the shared stream that this watch blocks to a dedicated one. */
    void moveToDedicatedStream() {
        slow = true;
        moveToOtherStream();
    }

    /** Moves to another stream without notifying the listener. */
    void moveToOtherStream() {
        WatchStream held = stream;
        stream = null;
        if (held != null) {
            held.cancel(watchId);
        }
        delivery.releaseCredits();
        streams.attach(this);
    }

    void received(WatchResponse response, WatchStream from) {
        @Nullable Runnable call;
        try {
            call = call(response, from);
        } catch (WatchPosition.RevisionTooLarge e) {
            from.returnCredit();
            end(new StoreException(ErrorCode.RESULT_TOO_LARGE, String.valueOf(e.getMessage())), false);
            return;
        }
        if (call == null) {
            from.returnCredit();
        } else {
            delivery.add(call, from);
        }
    }

    /** The listener call for a response; null if there is none. */
    private @Nullable Runnable call(WatchResponse response, WatchStream from) throws WatchPosition.RevisionTooLarge {
        if (response.hasCanceled()) {
            from.remove(watchId);
            stream = null;
            canceled(response.getCanceled(), from);
            streams.closeIfEmpty(from);
            return null;
        }
        if (response.hasCreated()) {
            return created(response.getCreated().getStartRevision());
        }
        if (response.hasLagging()) {
            long behind = response.getLagging().getBehindRevision();
            long current = response.getLagging().getCurrentRevision();
            return () -> listener.onLagging(behind, current);
        }
        if (response.getSnapshotComplete()) {
            position.snapshotComplete(response.getRevision());
            return () -> {
                plan.session().saw(response.getRevision());
                listener.onSnapshotComplete(response.getRevision());
            };
        }
        if (response.getSnapshotEntriesCount() > 0) {
            List<Entry> entries = Entry.listOf(response.getSnapshotEntriesList());
            return () -> listener.onSnapshotEntries(entries);
        }
        if (response.getProgress()) {
            if (!position.progress(response.getRevision())) {
                return null;
            }
            progressRequested = false;
            return () -> {
                plan.session().saw(response.getRevision());
                listener.onProgress(response.getRevision());
            };
        }
        WatchEvents events = position.events(response);
        if (events == null) {
            return null;
        }
        return () -> {
            plan.session().saw(events.complete() ? events.revision() : events.revision() - 1);
            listener.onEvents(events);
        };
    }

    private @Nullable Runnable created(long startRevision) {
        position.created(startRevision);
        interrupted = false;
        boolean first = !created;
        boolean snapshot = position.inSnapshot();
        created = true;
        if (!first && !snapshot) {
            return null;
        }
        return () -> {
            if (first) {
                listener.onCreated(startRevision);
            }
            if (snapshot) {
                listener.onSnapshotStarted();
            }
        };
    }

    private void canceled(WatchCanceled canceled, WatchStream from) {
        ErrorCode code = ErrorCode.INTERNAL;
        for (ErrorCode known : ErrorCode.values()) {
            if (known.name().equals(canceled.getReason())) {
                code = known;
            }
        }
        if (code == ErrorCode.COMPACTED && plan.resnapshots()) {
            position.startOver();
            streams.attach(this);
            return;
        }
        Map<String, String> details = code == ErrorCode.COMPACTED
                ? Map.of("compact_revision", Long.toString(canceled.getCompactRevision()))
                : Map.of();
        String message = canceled.getMessage().isEmpty()
                ? "watch: canceled by the member with " + canceled.getReason()
                : canceled.getMessage();
        StoreException cause = new StoreException(code, message, details, null);
        if (code.retryable()) {
            streams.leave(this, from, cause);
        } else {
            end(cause, false);
        }
    }

    /** Closes the watch, either immediately or after the pending listener calls. */
    void end(@Nullable StoreException cause, boolean atOnce) {
        if (ended) {
            return;
        }
        ended = true;
        WatchStream left = stream;
        stream = null;
        if (left != null) {
            left.cancel(watchId);
        }
        streams.remove(this, left);
        delivery.end(
                () -> {
                    try {
                        listener.onClosed(cause);
                    } finally {
                        if (cause == null) {
                            closed.complete(null);
                        } else {
                            closed.completeExceptionally(cause);
                        }
                    }
                },
                atOnce);
    }

    private void broken(Throwable failure) {
        StoreException cause =
                new StoreException(ErrorCode.INTERNAL, "listener of a watch: " + failure, Map.of(), failure);
        streams.context().execute(() -> end(cause, true));
    }

    @Override
    public void requestProgress() {
        streams.context().execute(() -> {
            progressRequested = true;
            if (stream != null) {
                stream.requestProgress(watchId);
            }
        });
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed.copy();
    }

    @Override
    public void close() {
        streams.context().execute(() -> end(null, true));
    }
}
