package dev.store.server.etcd.concurrency;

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
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdKeyValues;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.LeaderResponse;
import dev.store.server.etcd.watch.EtcdEventEncoder;
import dev.store.server.kernel.stream.ResponseStream;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Observe} call, which streams the current leader of an election and then each change, in order.
 *
 * <p>It keeps a copy of the candidates in memory, and writes only as fast as the client reads (backpressure). Unread
 * events wait in the watcher, whose buffer is bounded.
 */
final class ObserveCall extends ResponseStream<LeaderResponse> {
    private static final int OUTPUT_BYTES = 64 * 1024;

    private final EtcdContext context;
    private final KeyRange range;

    /** Whether the candidates have been read. From then on, only the pump touches the following fields. */
    private volatile boolean loaded;

    private final Map<ByteString, KeyValue> candidates = new HashMap<>();
    private long revision;
    private @Nullable Watcher watcher;
    private @Nullable KeyValue lastSent;

    ObserveCall(EtcdContext context, ServerCallStreamObserver<LeaderResponse> call, ByteString prefix) {
        super(call, context.executor());
        this.context = context;
        this.range = KeySelection.prefix(prefix);
    }

    void start() {
        listen();
        CompletableFuture<Void> read = context.reads().large(ReadOptions.getDefaultInstance(), view -> {
            load(view);
            return null;
        });
        var _ = read.whenComplete((done, failure) -> {
            if (failure != null) {
                fail(failure);
            } else {
                loaded = true;
                wake();
            }
        });
    }

    /** Fails the call because the node is stopping or is cut off from the cluster. */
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
                put(EtcdKeyValues.of(key, cursor.keyRecord(), true));
            }
        }
    }

    private void put(KeyValue entry) {
        candidates.put(entry.getKey(), entry);
        if (candidates.size() > Limits.LOCK_QUEUE) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "candidates: more than " + Limits.LOCK_QUEUE
                            + " (expected: at most that many in an election that is observed)");
        }
    }

    @Override
    protected void work() {
        if (!loaded) {
            return;
        }
        Watcher open = watcher;
        if (open == null) {
            open = context.replica().watchHub().open(changes(), this::wake);
            watcher = open;
            sendLeader();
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
                Event event = EtcdEventEncoder.decoded(encoded);
                revision = event.getEntry().getModRevision();
                if (event.getType() == Event.Type.TYPE_DELETE) {
                    candidates.remove(event.getEntry().getKey());
                } else {
                    put(EtcdKeyValues.of(event.getEntry()));
                }
                sendLeader();
            }
        }
    }

    /** Sends the leader if it has changed. Nothing is sent while there is no leader. */
    private void sendLeader() {
        KeyValue first = candidates.values().stream()
                .min(Comparator.comparingLong(KeyValue::getCreateRevision))
                .orElse(null);
        if (first != null && !first.equals(lastSent)) {
            lastSent = first;
            call().onNext(LeaderResponse.newBuilder()
                    .setHeader(context.headers().at(revision))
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
