package dev.store.server.etcd.watch;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.watch.EncodedList;
import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchOutput;
import dev.store.raft.watch.WatchSpec;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.WatchCreateRequest;
import dev.store.server.etcd.v3.WatchRequest;
import dev.store.server.etcd.v3.WatchResponse;
import dev.store.server.kernel.records.InitialRevision;
import dev.store.server.keys.watch.OpenWatch;
import dev.store.server.keys.watch.WatchFrame;
import dev.store.server.keys.watch.WatchLimits;
import dev.store.server.keys.watch.WatchPump;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One etcd watch stream, with all its watches. Like the stream of Store's own watch service, it does all its work in
 * one serial task (the pump). The content and the timing of its responses follow etcd.
 */
final class EtcdWatchStream extends WatchPump<WatchRequest> {
    private final Caller caller;
    private final Context context;

    // Only touched by the pump.
    private final Map<Long, WatchState> watches = new LinkedHashMap<>();
    private final StreamProgress progress = new StreamProgress();
    private final WatchHeaderEncoder headerEncoder;
    private long nextId;

    /** The collaborators that all streams share. */
    record Context(
            Replica replica, WatchHub hub, WatchLimits limits, EtcdHeaders headers, InitialRevision initialRevision) {}

    /** One watch, with the state that decides which responses its client gets. */
    private static final class WatchState {
        final OpenWatch open;
        final WatchSpec spec;

        /** Events at or below this revision have lost their previous value to compaction; 0 if the watch has no such events. */
        final long compactRevision;

        boolean created;

        WatchState(OpenWatch open, WatchSpec spec, long compactRevision) {
            this.open = open;
            this.spec = spec;
            this.compactRevision = compactRevision;
        }
    }

    EtcdWatchStream(
            Caller caller,
            ServerCallStreamObserver<WatchFrame> call,
            Context context,
            Executor executor,
            Consumer<? super WatchPump<WatchRequest>> whenEnded) {
        super(call, executor, whenEnded);
        this.caller = caller;
        this.context = context;
        this.headerEncoder = new WatchHeaderEncoder(context.headers);
    }

    /** Accepts the first request once the keyspace has a revision to watch from. */
    @Override
    public void start() {
        listen();
        var _ = context.initialRevision
                .before(() -> CompletableFuture.completedFuture(true))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        call().request(1);
                    } else {
                        cancel();
                        call().onError(EtcdErrors.of(failure));
                    }
                });
    }

    @Override
    protected StatusRuntimeException toGrpc(Throwable failure) {
        return EtcdErrors.of(failure);
    }

    @Override
    protected StatusRuntimeException stopped() {
        return EtcdErrors.stopped();
    }

    @Override
    protected void emit(OpenWatch open, WatchOutput output) {
        WatchState watching = watches.get(open.id());
        if (watching != null && watching.open == open) {
            emit(watching, output);
        }
    }

    private void emit(WatchState watching, WatchOutput output) {
        long id = watching.open.id();
        if (output instanceof WatchOutput.Canceled end) {
            canceledByHub(watching, end);
            return;
        }
        watching.open.readable();
        switch (output) {
            case WatchOutput.Created created -> {
                watching.created = true;
                // A client that gave no start revision resumes at the revision after this one.
                long revision = watching.spec.startRevision() == 0 ? created.startRevision() - 1 : created.revision();
                call().onNext(frame(response(id, revision).setCreated(true)));
                progress.sent(id, Math.min(revision, created.startRevision() - 1));
            }
            case WatchOutput.Events events -> emit(watching, events);
            case WatchOutput.Progress reached -> {
                boolean requested = progress.reached(id, reached.revision());
                if (!requested
                        && !watching.spec.progressInterval().isZero()
                        && reached.revision() >= watching.spec.startRevision()) {
                    call().onNext(frame(response(id, reached.revision())));
                    progress.sent(id, reached.revision());
                }
            }
            // etcd has no response for a watch that lags, and no snapshots.
            case WatchOutput.Lagging _,
                    WatchOutput.SnapshotEntries _,
                    WatchOutput.SnapshotComplete _,
                    WatchOutput.Canceled _ -> {}
        }
        sendProgress(call()::onNext);
    }

    /** etcd's Go client drops any other response that arrives between two fragments of a revision. */
    private void emit(WatchState watching, WatchOutput.Events events) {
        long id = watching.open.id();
        EncodedList list = watching.compactRevision == 0
                ? events.events()
                : EtcdEventEncoder.withoutCompactedPrevious(events.events(), watching.compactRevision);
        call().onNext(WatchFrame.of(
                headerEncoder.of(id, events.revision(), events.fragment()),
                list.asField(WatchResponse.EVENTS_FIELD_NUMBER)));
        reserveFor(events.fragment() ? watching.open : null);
        if (!events.fragment()) {
            progress.sent(id, events.revision());
        }
    }

    /**
     * Handles a watch that the hub has cancelled. If another member could serve it, the stream is closed, so that the
     * client resumes all its watches.
     */
    private void canceledByHub(WatchState watching, WatchOutput.Canceled end) {
        long id = watching.open.id();
        if (end.code().retryable()) {
            fail(end.code() == ErrorCode.NOT_READY ? EtcdErrors.stopped() : EtcdErrors.noLeader());
            return;
        }
        removeWatch(id);
        long revision = context.replica.info().revision();
        if (!watching.created) {
            call().onNext(frame(response(id, revision).setCreated(true)));
        }
        // For a compacted revision, etcd sets neither the header's revision nor a reason.
        call().onNext(frame(
                end.code() == ErrorCode.COMPACTED
                        ? response(id, 0).setCanceled(true).setCompactRevision(end.compactRevision())
                        : response(id, revision).setCanceled(true).setCancelReason(end.message())));
        sendProgress(call()::onNext);
    }

    @Override
    protected void closeWatches() {
        watches.values().forEach(watching -> watching.open.close());
        watches.clear();
        progress.dropRequests();
    }

    /** As in etcd, watches continue after the client has half-closed the stream. */
    @Override
    protected boolean endsAfterLastRequest() {
        return watches.isEmpty();
    }

    @Override
    protected void handle(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancelWatch(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> requestProgress();
            // As in etcd, a request of an unknown type, which a newer client may send, is ignored.
            case REQUESTUNION_NOT_SET -> {}
        }
    }

    private void create(WatchCreateRequest create) {
        long id = create.getWatchId();
        try {
            context.limits.check(watches.size(), context.hub.size());
            context.limits.requireReadable(caller, KeySelection.of(create.getKey(), create.getRangeEnd()));
            WatchSpec spec = EtcdWatchTranslator.of(create);
            if (id != 0 && watches.containsKey(id)) {
                throw EtcdErrors.plain("mvcc: duplicate watch ID provided on the WatchStream");
            }
            long historyStart = historyStart(spec);
            if (spec.startRevision() < historyStart) {
                cancelBeforeImport(id == 0 ? chooseId() : id, historyStart);
                return;
            }
            long compactRevision = compactedPrevious(spec);
            Runnable whenClosed = context.limits.perNamespace().apply(caller.namespace());
            OpenWatch open = new OpenWatch(id == 0 ? chooseId() : id, caller.namespace(), this::enqueue);
            watches.put(open.id(), new WatchState(open, spec, compactRevision));
            open.open(context.hub, spec, whenClosed);
            if (progress.opened(open.id())) {
                joinProgressRequests(open, spec);
            }
        } catch (StatusRuntimeException e) {
            reject(String.valueOf(e.getStatus().getDescription()));
        } catch (StoreException e) {
            if (e.code() == ErrorCode.NOT_READY) {
                // The member is installing a snapshot. Clients resume a closed stream, but not a rejected watch.
                fail(EtcdErrors.stopped());
            } else {
                reject(reason(e));
            }
        }
    }

    /** The revision of the last import into the range of a watch that has a start revision; else 0. */
    private long historyStart(WatchSpec spec) {
        return spec.startRevision() == 0
                ? 0
                : context.replica.history().importMarks().historyStart(spec.range());
    }

    /** A watch that resumes from a revision of the source would miss its deletions, so that history counts as compacted. */
    private void cancelBeforeImport(long id, long historyStart) {
        long compacted = Math.max(historyStart, context.replica.history().compactRevision());
        respond(frame(response(id, context.replica.info().revision()).setCreated(true)));
        respond(frame(response(id, 0).setCanceled(true).setCompactRevision(compacted)));
    }

    private static String reason(StoreException refusal) {
        Status status = EtcdErrors.of(refusal).getStatus();
        return switch (refusal.code()) {
            // etcd sends the text of its Go status error here, and its client compares that text.
            case PERMISSION_DENIED ->
                "rpc error: code = "
                        + (status.getCode() == Status.Code.PERMISSION_DENIED ? "PermissionDenied" : "InvalidArgument")
                        + " desc = " + status.getDescription();
            case QUOTA_EXCEEDED -> String.valueOf(status.getDescription());
            default -> String.valueOf(refusal.getMessage());
        };
    }

    /** The compaction revision, if the watch asks for previous values and starts exactly there; else 0. */
    private long compactedPrevious(WatchSpec spec) {
        if (!spec.previous() || spec.startRevision() == 0) {
            return 0;
        }
        try (KeyspaceView view = context.replica.view()) {
            return spec.startRevision() == view.compactRevision() ? view.compactRevision() : 0;
        }
    }

    private void joinProgressRequests(OpenWatch open, WatchSpec spec) {
        if (spec.startRevision() > context.replica.info().revision()) {
            progress.dropRequests();
        } else {
            open.requestProgress();
        }
    }

    /** As in etcd, a rejected watch gets one response with both {@code created} and {@code canceled} set. */
    private void reject(String reason) {
        respond(frame(response(StreamProgress.NO_WATCH, context.replica.info().revision())
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)));
    }

    /** Ignores an unknown id, because the client may not know yet that the watch was cancelled. */
    private void cancelWatch(long id) {
        if (removeWatch(id)) {
            respond(frame(response(id, context.replica.info().revision()).setCanceled(true)));
            sendProgress(this::respond);
        }
    }

    private boolean removeWatch(long id) {
        WatchState watching = watches.remove(id);
        if (watching == null) {
            return false;
        }
        watching.open.close();
        progress.closed(id);
        if (watching.open == reserved()) {
            reserveFor(null);
        }
        return true;
    }

    /**
     * As in etcd, the request is ignored while a watch starts in the future. The client would resume that watch after the revision
     * of the response, and get events from before its start.
     */
    private void requestProgress() {
        long current = context.replica.info().revision();
        if (watches.values().stream().anyMatch(watching -> watching.spec.startRevision() > current)) {
            return;
        }
        for (long id : progress.request(current)) {
            Objects.requireNonNull(watches.get(id)).open.requestProgress();
        }
        sendProgress(this::respond);
    }

    /**
     * Sends the progress notifications that are ready.
     *
     * @param out writes at once while the pump writes, and queues the response while the pump handles requests
     */
    private void sendProgress(Consumer<WatchFrame> out) {
        if (reserved() == null) {
            progress.sendReady((watchId, revision) -> out.accept(frame(response(watchId, revision))));
        }
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(context.headers.at(revision))
                .setWatchId(id);
    }

    private static WatchFrame frame(WatchResponse.Builder response) {
        return WatchFrame.of(response.build());
    }

    private long chooseId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }
}
