package dev.store.server.etcd.kv;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdKeyValues;
import dev.store.server.etcd.protocol.EtcdTxnTranslator;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.protocol.RangeOrder;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.etcd.v3.RangeStreamResponse;
import dev.store.server.kernel.stream.ResponseStream;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Semaphore;

/**
 * One {@code RangeStream} call. It sends a range of any size in chunks, as fast as the client reads them. The last
 * chunk carries the header, the count and {@code more}.
 *
 * <p>Each chunk is read from a new snapshot of the keyspace, at the revision of the first. A slow client therefore pins
 * no storage. As in etcd, the stream fails if that revision is compacted before the last chunk.
 */
final class EtcdRangeStream extends ResponseStream<RangeStreamResponse> {
    private static final int CHUNK_BYTES = 512 << 10;
    private static final int SORTED_BYTES = 4 << 20;

    private final EtcdContext context;
    private final RangeRequest request;
    private volatile boolean started;

    // Only touched by the pump.
    private KeyRange rest;
    private long headerRevision;
    private long sent;

    EtcdRangeStream(EtcdContext context, RangeRequest request, ServerCallStreamObserver<RangeStreamResponse> call) {
        super(call, context.reads().pool().forStreams());
        this.context = context;
        this.request = request;
        this.rest = KeySelection.range(request.getKey(), request.getRangeEnd());
    }

    /** Refuses the options that etcd does not support in a stream. */
    static void check(RangeRequest request) {
        EtcdTxnTranslator.check(request);
        if (RangeOrder.sorts(request) && request.getSortOrder() != RangeRequest.SortOrder.NONE) {
            throw EtcdErrors.unimplemented("RangeStream does not support custom sort orders");
        }
        if (RangeOrder.filters(request)) {
            throw EtcdErrors.unimplemented("RangeStream does not support revision filters");
        }
    }

    /** Starts to send. The member must be as up to date as the request requires. */
    void start() {
        started = true;
        wake();
    }

    @Override
    protected void work() {
        if (!started || !isWritable()) {
            return;
        }
        RangeResponse chunk;
        try (KeyspaceView view = context.replica().view()) {
            chunk = nextChunk(view);
        }
        RangeStreamResponse response =
                RangeStreamResponse.newBuilder().setRangeResponse(chunk).build();
        if (chunk.hasHeader()) {
            complete(response);
        } else {
            call().onNext(response);
            // One chunk per run, so that other reads get the thread in between.
            wake();
        }
    }

    private RangeResponse nextChunk(KeyspaceView view) {
        if (headerRevision == 0) {
            RangeReads.requireHistory(view, request);
            headerRevision = view.revision();
        }
        long revision = request.getRevision() > 0 ? request.getRevision() : headerRevision;
        RangeResponse.Builder chunk = RangeResponse.newBuilder();
        if (request.getCountOnly()) {
            return last(chunk, view.count(rest, revision));
        }
        if (RangeOrder.sorts(request)) {
            // A sort target without an order is allowed. Only a single chunk can be sorted as a whole.
            try (RangeBudget budget = new RangeBudget(SORTED_BYTES, SORTED_BYTES, new Semaphore(0))) {
                RangeResponse sorted = RangeReads.inTransaction(view, request, budget);
                return last(sorted.toBuilder(), sorted.getCount());
            }
        }
        long bytes = 0;
        try (KeyspaceView.KeyCursor cursor = view.scan(rest, revision)) {
            while (cursor.next()) {
                ByteString scopedKey = cursor.scopedKey();
                if (sent == RangeOrder.limit(request)) {
                    return last(chunk.setMore(true), sent + view.count(new KeyRange(scopedKey, rest.end()), revision));
                }
                if (bytes >= CHUNK_BYTES) {
                    rest = new KeyRange(scopedKey, rest.end());
                    return chunk.build();
                }
                KeyValue entry = EtcdKeyValues.of(ScopedKey.key(scopedKey), cursor.keyRecord(), !request.getKeysOnly());
                chunk.addKvs(entry);
                bytes += entry.getSerializedSize() + RangeBudget.OBJECT_BYTES;
                sent++;
            }
        }
        return last(chunk, sent);
    }

    private RangeResponse last(RangeResponse.Builder chunk, long count) {
        return chunk.setHeader(context.headers().at(headerRevision))
                .setCount(count)
                .build();
    }

    @Override
    protected StatusRuntimeException toGrpc(Throwable cause) {
        return EtcdErrors.of(cause);
    }

    /** Nothing is held between chunks. */
    @Override
    protected void release() {}
}
