package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.SortOrder;
import dev.store.api.v1.SortTarget;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A streamed range that resumes after the last delivered key when a member fails or the stream expires. */
final class RangeStream implements EntryStream {
    private static final Backoff BACKOFF = new Backoff(25_000_000L, 500_000_000L);

    private final CallScope scope;
    private final Range range;

    /** The caller's pending request, or null. A chunk is requested only while there is one. */
    @GuardedBy("this")
    private @Nullable Pull pull;

    /** The current gRPC stream, or null. Callbacks of any other are ignored. */
    @GuardedBy("this")
    private @Nullable Attempt attempt;

    /** The member that the next attempt avoids; null once a chunk has arrived. */
    @GuardedBy("this")
    private @Nullable Endpoint failedEndpoint;

    /** The last delivered key, after which the next attempt resumes; empty before the first. */
    @GuardedBy("this")
    private ByteString lastKey = ByteString.EMPTY;

    /** The revision that all attempts read; 0 until the first chunk. */
    @GuardedBy("this")
    private long revision;

    /** The entries of all attempts, which count against the range's limit. */
    @GuardedBy("this")
    private long deliveredEntries;

    /** The failed attempts since the last chunk, for the backoff. */
    @GuardedBy("this")
    private int failures;

    @GuardedBy("this")
    private boolean ended;

    /** The error that closed the stream, if any. Every later call fails with it. */
    @GuardedBy("this")
    private @Nullable StoreException failure;

    RangeStream(CallScope scope, Range range) {
        if (range.getSortBy() != SortTarget.SORT_TARGET_KEY
                || range.getSortOrder() != SortOrder.SORT_ORDER_ASCENDING
                || range.getCountOnly()
                || !range.getContinuation().isEmpty()) {
            throw new IllegalArgumentException("streamed range: sorted, counted or continued"
                    + " (expected: entries in ascending order of key, from the first)");
        }
        this.scope = scope;
        this.range = range;
    }

    @Override
    public CompletableFuture<List<Entry>> next() {
        Pull newPull = new Pull();
        Attempt open;
        synchronized (this) {
            if (pull != null) {
                throw new IllegalStateException(
                        "entries: requested again (expected: only after the previous request has completed)");
            }
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            if (ended || exhausted()) {
                ended = true;
                return CompletableFuture.completedFuture(List.of());
            }
            pull = newPull;
            open = attempt;
        }
        newPull.timeout = scope.context.timer().after(scope.settings.timeoutNanos(), () -> timedOut(newPull));
        if (open == null) {
            open();
        } else {
            open.call.request(1);
        }
        return newPull;
    }

    @GuardedBy("this")
    private boolean exhausted() {
        return range.getLimit() > 0 && deliveredEntries >= range.getLimit();
    }

    private void open() {
        synchronized (this) {
            if (pull == null || ended) {
                return;
            }
            if (scope.context.closed()) {
                finish(null, new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)"));
                return;
            }
            Attempt opened = new Attempt(scope.context.endpoints().pick(failedEndpoint));
            attempt = opened;
            // Hold the lock, so that the call cannot be cancelled between these steps.
            opened.call.start(opened, new Metadata());
            opened.call.request(1);
            opened.call.sendMessage(request());
            opened.call.halfClose();
            if (attempt == opened) {
                opened.wait =
                        opened.channel.watchdog().watch(scope.settings.timeoutNanos() / Endpoints.PATHS, opened.call);
            }
        }
    }

    @GuardedBy("this")
    private RangeRequest request() {
        Range.Builder rest = range.toBuilder();
        if (revision > 0) {
            rest.setRevision(revision);
        }
        if (!lastKey.isEmpty()) {
            rest.setKeys(Keys.after(lastKey, range.getKeys()));
        }
        if (range.getLimit() > 0) {
            rest.setLimit(range.getLimit() - deliveredEntries);
        }
        return RangeRequest.newBuilder()
                .setNamespace(scope.namespace())
                .setRead(scope.read(rest.getRevision()))
                .setRange(rest)
                .build();
    }

    private void received(Attempt from, RangeChunk chunk) {
        List<Entry> entries = Entry.listOf(chunk.getEntriesList());
        Pull completed;
        synchronized (this) {
            if (from != attempt) {
                return;
            }
            revision = chunk.getHeader().getRevision();
            scope.revisionTracker.saw(revision);
            from.count += entries.size();
            deliveredEntries += entries.size();
            from.total = chunk.hasTotal() ? chunk.getTotal() : from.total;
            failures = 0;
            failedEndpoint = null;
            if (!entries.isEmpty()) {
                lastKey = chunk.getEntries(chunk.getEntriesCount() - 1).getKey();
                completed = pull;
                pull = null;
            } else {
                completed = null;
            }
        }
        if (completed != null) {
            completed.deliver(entries);
        } else {
            from.call.request(1);
        }
    }

    private void closed(Attempt from, Status status, Metadata trailers) {
        StoreException error;
        long pauseNanos;
        synchronized (this) {
            if (from.wait != null) {
                from.wait.end();
            }
            if (from != attempt) {
                return;
            }
            attempt = null;
            if (status.isOk() && from.total == from.count) {
                finish(List.of(), null);
                return;
            }
            error = status.isOk()
                    ? new StoreException(
                            ErrorCode.INTERNAL,
                            "entries of a stream: " + from.count + " (expected: " + from.total + ")")
                    : StatusTranslator.of(
                            status,
                            trailers,
                            from.call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                            from.endpoint);
            if (!error.code().retryable() && error.code() != ErrorCode.STREAM_EXPIRED) {
                finish(null, error);
                return;
            }
            if (error.code() != ErrorCode.STREAM_EXPIRED) {
                from.endpoint.failed(error.code(), from.channel);
                failedEndpoint = from.endpoint;
                failures++;
            }
            if (pull == null) {
                return; // Resumes when the caller requests more.
            }
            pull.last = error;
            pauseNanos = BACKOFF.pauseNanos(failures);
        }
        scope.context.timer().after(pauseNanos, this::open);
    }

    /** Closes the stream and completes the pending request. */
    @GuardedBy("this")
    private void finish(@Nullable List<Entry> entries, @Nullable StoreException error) {
        ended = true;
        // Record the error even if no request is pending, so that it is not mistaken for the end of the entries.
        failure = failure == null ? error : failure;
        Pull waiting = pull;
        pull = null;
        if (waiting != null) {
            scope.context.complete(
                    () -> {
                        if (error == null) {
                            waiting.deliver(entries == null ? List.of() : entries);
                        } else {
                            waiting.fail(error);
                        }
                    },
                    scope.settings.timeoutNanos());
        }
    }

    private void timedOut(Pull newPull) {
        Attempt hung;
        synchronized (this) {
            if (pull != newPull) {
                return;
            }
            hung = attempt;
            attempt = null;
            StoreException last = newPull.last;
            finish(
                    null,
                    new StoreException(
                            ErrorCode.DEADLINE_EXCEEDED,
                            "entries: none within " + scope.settings.timeoutNanos() / 1_000_000 + " ms"
                                    + (last == null ? "" : "; the last failure: " + last.getMessage())));
        }
        if (hung != null) {
            hung.call.cancel("timed out", null);
        }
    }

    @Override
    public synchronized long revision() {
        return revision;
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Entries();
    }

    @Override
    public void close() {
        Attempt open;
        synchronized (this) {
            open = attempt;
            attempt = null;
            finish(null, new StoreException(ErrorCode.CANCELED, "stream: closed (expected: open)"));
        }
        if (open != null) {
            open.call.cancel("closed by the caller", null);
        }
    }

    /** A pending request for entries. */
    private static final class Pull extends CompletableFuture<List<Entry>> {
        private volatile Timer.@Nullable Task timeout;
        private @Nullable StoreException last;

        private void deliver(List<Entry> entries) {
            cancelTimeout();
            complete(entries);
        }

        private void fail(StoreException error) {
            cancelTimeout();
            completeExceptionally(error);
        }

        private void cancelTimeout() {
            Timer.Task set = timeout;
            if (set != null) {
                set.cancel();
            }
        }
    }

    /** The gRPC stream from one member. */
    private final class Attempt extends ClientCall.Listener<RangeChunk> {
        private final Endpoint endpoint;
        private final Connection channel;
        private final ClientCall<RangeRequest, RangeChunk> call;
        private Watchdog.@Nullable Wait wait;
        private long count;
        private long total = -1;

        Attempt(Endpoint endpoint) {
            this.endpoint = endpoint;
            this.channel = endpoint.channel();
            this.call = channel.newCall(KVGrpc.getStreamRangeMethod(), CallOptions.DEFAULT);
        }

        @Override
        public void onMessage(RangeChunk chunk) {
            received(this, chunk);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closed(this, status, trailers);
        }
    }

    /** A blocking iterator over the chunks. */
    private final class Entries implements Iterator<Entry> {
        private Iterator<Entry> chunk = List.<Entry>of().iterator();
        private boolean over;

        @Override
        public boolean hasNext() {
            while (!over && !chunk.hasNext()) {
                List<Entry> more;
                try {
                    more = RangeStream.this.next().join();
                } catch (CompletionException e) {
                    throw GrpcErrors.fromGrpc(e);
                }
                over = more.isEmpty();
                chunk = more.iterator();
            }
            return chunk.hasNext();
        }

        @Override
        public Entry next() {
            if (!hasNext()) {
                throw new NoSuchElementException("entries: no more");
            }
            return chunk.next();
        }
    }
}
