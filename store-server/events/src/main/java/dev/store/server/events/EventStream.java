package dev.store.server.events;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ChangeEvent;
import dev.store.api.v1.WatchEventsResponse;
import dev.store.raft.watch.EventEncoding;
import dev.store.raft.watch.WatchHub;
import dev.store.raft.watch.WatchOutput;
import dev.store.raft.watch.WatchSpec;
import dev.store.raft.watch.Watcher;
import dev.store.server.kernel.stream.ResponseStream;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One stream of change events. It is a watcher of the hub, which provides the order, the bounded buffer and the fallback
 * to the history. The hub also caches each decoded event, so a record is decoded once for all streams.
 */
final class EventStream extends ResponseStream<WatchEventsResponse> {
    private static final int FRAME_BYTES = 64 * 1024;
    private static final int FRAMES_PER_TURN = 8;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    /** A change that is no event is encoded as zero bytes. */
    private static final EventEncoding ENCODING = (change, previous) -> {
        ChangeEvent event = EventDecoder.decode(change);
        return event == null ? ByteString.EMPTY : event.toByteString();
    };

    private final WatchHub hub;
    private final EventSelection selection;
    private final long startRevision;

    // Accessed only by the pump.
    private final SideEffectFilter sideEffects = new SideEffectFilter();
    private @Nullable Watcher watcher;
    private long lastSentNanos;
    private boolean sentFragment;

    EventStream(
            ServerCallStreamObserver<WatchEventsResponse> call,
            Executor executor,
            WatchHub hub,
            EventSelection selection,
            long startRevision) {
        super(call, executor);
        this.hub = hub;
        this.selection = selection;
        this.startRevision = startRevision;
    }

    @Override
    protected void work() throws InvalidProtocolBufferException {
        Watcher open = watcher;
        if (open == null) {
            open = hub.open(
                    new WatchSpec(
                            selection.range(),
                            startRevision,
                            true,
                            true,
                            true,
                            true,
                            false,
                            PROGRESS_INTERVAL,
                            ENCODING),
                    this::wake);
            watcher = open;
        }
        for (int frames = 0; isWritable(); frames++) {
            if (frames == FRAMES_PER_TURN) {
                wake();
                return;
            }
            WatchOutput output = open.poll(FRAME_BYTES);
            if (output == null) {
                return;
            }
            handle(output);
        }
    }

    private void handle(WatchOutput output) throws InvalidProtocolBufferException {
        if (output instanceof WatchOutput.Events events) {
            handle(events);
        } else if (output instanceof WatchOutput.Created created) {
            send(created.startRevision() - 1, List.of(), false);
        } else if (output instanceof WatchOutput.Progress) {
            send(output.revision(), List.of(), false);
        } else if (output instanceof WatchOutput.Canceled canceled) {
            long compacted = canceled.compactRevision();
            throw new StoreException(
                    canceled.code(),
                    canceled.message(),
                    compacted == 0 ? Map.of() : Map.of("compact_revision", String.valueOf(compacted)),
                    null);
        }
    }

    private void handle(WatchOutput.Events output) throws InvalidProtocolBufferException {
        for (ByteString encoded : output.events().elements()) {
            if (!encoded.isEmpty()) {
                sideEffects.add(ChangeEvent.parseFrom(encoded));
            }
        }
        List<ChangeEvent> events = sideEffects.take(!output.fragment()).stream()
                .filter(selection::includes)
                .toList();
        // The hub reports no progress while it delivers changes, even if the selection drops all of them.
        if (!events.isEmpty()
                || (sentFragment && !output.fragment())
                || System.nanoTime() - lastSentNanos > PROGRESS_INTERVAL.toNanos()) {
            send(output.fragment() ? output.revision() - 1 : output.revision(), events, output.fragment());
        }
    }

    private void send(long revision, List<ChangeEvent> events, boolean fragment) {
        lastSentNanos = System.nanoTime();
        sentFragment = fragment;
        call().onNext(WatchEventsResponse.newBuilder()
                .setRevision(revision)
                .addAllEvents(events)
                .setFragment(fragment)
                .build());
    }

    @Override
    protected void release() {
        if (watcher != null) {
            watcher.close();
        }
    }
}
