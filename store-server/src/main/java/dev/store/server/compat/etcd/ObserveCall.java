package dev.store.server.compat.etcd;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Event;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.watch.EventEncoding;
import dev.store.raft.watch.WatchOutput;
import dev.store.raft.watch.WatchSpec;
import dev.store.raft.watch.Watcher;
import dev.store.server.compat.etcd.v3.KeyValue;
import dev.store.server.compat.etcd.v3.LeaderResponse;
import dev.store.server.core.grpc.AnswerStream;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells who is elected: the present one, then each change of it in order. Keeps the line in memory, as far as it was told of
 * it, and writes as fast as the caller takes it; what the caller does not take waits in the watcher, which bounds it.
 */
final class ObserveCall extends AnswerStream<LeaderResponse> {
    private static final int OUTPUT_BYTES = 64 * 1024;

    private final EtcdParts parts;
    private final KeyRange range;

    /** Whether the line was read; from then on only the pump touches what follows. */
    private volatile boolean loaded;

    private final Map<ByteString, KeyValue> candidates = new HashMap<>();
    private long revision;
    private @Nullable Watcher watcher;
    private @Nullable KeyValue told;

    ObserveCall(EtcdParts parts, ServerCallStreamObserver<LeaderResponse> call, ByteString prefix) {
        super(call, parts.executor());
        this.parts = parts;
        this.range = KeySelection.prefix(prefix);
    }

    void start() {
        listen();
        CompletableFuture<Void> read = parts.reads().large(ReadOptions.getDefaultInstance(), view -> {
            load(view);
            return null;
        });
        var unused = read.whenComplete((done, failure) -> {
            if (failure != null) {
                fail(failure);
            } else {
                loaded = true;
                wake();
            }
        });
    }

    /** The node stops, or is cut off. */
    void stop() {
        fail(EtcdErrors.stopped());
    }

    @Override
    protected StatusRuntimeException toGrpc(Throwable cause) {
        return EtcdErrors.of(cause);
    }

    private void load(KeyspaceView view) {
        revision = view.revision();
        try (KeyspaceView.KeyCursor cursor = view.scan(range, 0)) {
            while (cursor.next()) {
                ByteString key = ScopedKey.key(cursor.scopedKey());
                put(Entries.of(key, cursor.keyRecord(), true));
            }
        }
    }

    private void put(KeyValue entry) {
        candidates.put(entry.getKey(), entry);
        if (candidates.size() > Limits.LOCK_QUEUE) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "candidates: more than " + Limits.LOCK_QUEUE + " (expected: at most that, to be observed)");
        }
    }

    @Override
    protected void work() {
        if (!loaded) {
            return;
        }
        Watcher open = watcher;
        if (open == null) {
            open = parts.replica().watchHub().open(changes(), this::wake);
            watcher = open;
            tell();
        }
        while (isWritable()) {
            WatchOutput output = open.poll(OUTPUT_BYTES);
            if (output == null) {
                return;
            }
            take(output);
        }
    }

    private WatchSpec changes() {
        return new WatchSpec(range, revision + 1, true, true, false, false, false, Duration.ZERO, EventEncoding.STORE);
    }

    private void take(WatchOutput output) {
        if (output instanceof WatchOutput.Canceled end) {
            throw new StoreException(end.code(), end.message());
        }
        if (output instanceof WatchOutput.Events events) {
            for (ByteString encoded : events.events().elements()) {
                Event event = EventForm.decoded(encoded);
                revision = event.getEntry().getModRevision();
                if (event.getType() == Event.Type.TYPE_DELETE) {
                    candidates.remove(event.getEntry().getKey());
                } else {
                    put(Entries.of(event.getEntry()));
                }
                tell();
            }
        }
    }

    /** Tells the first of the line, unless it was told; that there is none is not told. */
    private void tell() {
        KeyValue first = candidates.values().stream()
                .min(Comparator.comparingLong(KeyValue::getCreateRevision))
                .orElse(null);
        if (first != null && !first.equals(told)) {
            told = first;
            call().onNext(LeaderResponse.newBuilder()
                    .setHeader(parts.headers().at(revision))
                    .setKv(first)
                    .build());
        }
    }

    @Override
    protected void release() {
        Watcher open = watcher;
        if (open != null) {
            open.close();
        }
    }
}
