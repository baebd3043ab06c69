package dev.store.server.keys.kv;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.SortOrder;
import dev.store.api.v1.SortTarget;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.read.Reads;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;

/** Starts streamed range reads, and limits how many hold a keyspace view at a time. */
public final class RangeStreams {
    /** Limited because each open view keeps RocksDB files on disk. */
    static final int MAX_STREAMS = 256;

    private final Reads reads;
    private final ResponseHeaders headers;
    private final ScheduledExecutorService timer;
    private final Duration maxLifetime;
    private final Semaphore permits = new Semaphore(MAX_STREAMS);

    /**
     * Creates the stream factory.
     *
     * @param timer closes streams that exceed their lifetime
     * @param maxLifetime the maximum lifetime of a stream
     */
    public RangeStreams(Reads reads, ResponseHeaders headers, ScheduledExecutorService timer, Duration maxLifetime) {
        this.reads = reads;
        this.headers = headers;
        this.timer = timer;
        this.maxLifetime = maxLifetime;
    }

    void start(Caller caller, RangeRequest request, ServerCallStreamObserver<RangeChunk> call) {
        Requests.range(request.getRange());
        check(request.getRange());
        KeyRange range = Requests.range(caller.namespace(), request.getRange().getKeys());
        RangeStream stream = new RangeStream(
                call, request.getRange(), range, headers, reads.pool().forStreams());
        stream.listen();
        if (!permits.tryAcquire()) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "open streamed ranges: " + MAX_STREAMS + " (expected: fewer; try again later)");
        }
        var _ = stream.whenClosed().whenComplete((done, failure) -> permits.release());
        var _ = opened(request).whenComplete((view, failure) -> {
            if (failure == null) {
                stream.begin(view, timer, maxLifetime);
            } else {
                stream.fail(failure);
            }
        });
    }

    private CompletableFuture<KeyspaceView> opened(RangeRequest request) {
        try {
            return reads.open(request.getRead());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void check(Range range) {
        require(range.getSortBy() == SortTarget.SORT_TARGET_KEY, "sort_by", range.getSortBy(), "SORT_TARGET_KEY");
        require(
                range.getSortOrder() == SortOrder.SORT_ORDER_ASCENDING,
                "sort_order",
                range.getSortOrder(),
                "SORT_ORDER_ASCENDING");
        require(!range.getCountOnly(), "count_only", true, "false");
        require(range.getContinuation().isEmpty(), "continuation", "set", "not set");
    }

    private static void require(boolean valid, String field, Object value, String expected) {
        if (!valid) {
            throw new StoreException(
                    ErrorCode.INVALID_ARGUMENT,
                    field + ": " + value + " (expected: " + expected + " in a streamed range)");
        }
    }
}
