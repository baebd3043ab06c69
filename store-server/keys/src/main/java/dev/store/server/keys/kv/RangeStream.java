package dev.store.server.keys.kv;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeChunk;
import dev.store.api.v1.ResponseHeader;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.KeyspaceView.KeyCursor;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.stream.ResponseStream;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One streamed range read. It sends chunks while the call is writable, from a keyspace view that stays open until the
 * stream closes.
 */
final class RangeStream extends ResponseStream<RangeChunk> {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int CHUNK_ENTRIES = 2_000;

    private final Range wanted;
    private final KeyRange range;
    private final ResponseHeaders headers;

    private volatile @Nullable KeyspaceView view;
    private volatile boolean expired;
    private volatile @Nullable ScheduledFuture<?> expiry;

    // Accessed only from work() and release(), which never run concurrently.
    private @Nullable KeyCursor cursor;
    private @Nullable ResponseHeader header;
    private long total;

    RangeStream(
            ServerCallStreamObserver<RangeChunk> call,
            Range wanted,
            KeyRange range,
            ResponseHeaders headers,
            Executor executor) {
        super(call, executor);
        this.wanted = wanted;
        this.range = range;
        this.headers = headers;
    }

    /** Takes ownership of the view and starts sending. */
    void begin(KeyspaceView opened, ScheduledExecutorService timer, Duration life) {
        expiry = timer.schedule(this::expire, life.toMillis(), TimeUnit.MILLISECONDS);
        view = opened;
        wake();
    }

    private void expire() {
        expired = true;
        wake();
    }

    /**
     * A view that is being opened still arrives after the caller has left, so the stream must wait for it and close it.
     */
    @Override
    protected boolean canCloseOnCancel() {
        return view != null;
    }

    @Override
    protected void work() {
        KeyspaceView opened = view;
        if (opened == null) {
            return;
        }
        while (!expired && isWritable()) {
            writeChunk(opened);
        }
        if (expired && !whenClosed().isDone()) {
            throw new StoreException(
                    ErrorCode.STREAM_EXPIRED,
                    "streamed range: the client did not read it in time (expected: resume after the last"
                            + " key at revision "
                            + opened.revision() + ")");
        }
    }

    private void writeChunk(KeyspaceView opened) {
        if (cursor == null) {
            cursor = opened.scan(range, wanted.getRevision());
            header = headers.at(wanted.getRevision() == 0 ? opened.revision() : wanted.getRevision());
        }
        RangeChunk.Builder chunk = RangeChunk.newBuilder().setHeader(header);
        int bytes = 0;
        boolean more = true;
        while (bytes < CHUNK_BYTES && chunk.getEntriesCount() < CHUNK_ENTRIES) {
            more = !limitReached() && cursor.next();
            if (!more) {
                break;
            }
            KeyRecord found = cursor.keyRecord();
            if (matches(found)) {
                KeyValue entry = found.toKeyValue(ScopedKey.key(cursor.scopedKey()), !wanted.getKeysOnly());
                chunk.addEntries(entry);
                bytes += entry.getSerializedSize();
                total++;
            }
        }
        if (more) {
            call().onNext(chunk.build());
            return;
        }
        complete(chunk.setTotal(total).build());
    }

    private boolean limitReached() {
        return wanted.getLimit() > 0 && total >= wanted.getLimit();
    }

    private boolean matches(KeyRecord found) {
        return within(found.modRevision(), wanted.getMinModRevision(), wanted.getMaxModRevision())
                && within(found.createRevision(), wanted.getMinCreateRevision(), wanted.getMaxCreateRevision());
    }

    private static boolean within(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    @Override
    protected void release() {
        ScheduledFuture<?> timeout = expiry;
        if (timeout != null) {
            timeout.cancel(false);
        }
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
        KeyspaceView opened = view;
        if (opened != null) {
            opened.close();
        }
    }
}
