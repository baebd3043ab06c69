package dev.store.jepsen.workload;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.v1.Event;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.WatchCanceled;
import dev.store.api.v1.WatchCreate;
import dev.store.api.v1.WatchProgressRequest;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import dev.store.harness.Node;
import dev.store.jepsen.checker.Change;
import dev.store.jepsen.checker.HistoryValues;
import dev.store.jepsen.checker.Timeline;
import dev.store.jepsen.checker.WatchMessage;
import dev.store.jepsen.history.HistoryRecorder;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A watcher that records every message. When its stream closes, it resumes at another node from the last seen revision
 * + 1, as docs/reference/guarantees.md allows. Thread-safe.
 */
public final class WatchProcess implements AutoCloseable {
    private static final int PROGRESS_MS = 200;
    private static final int RETRY_MS = 50;
    private static final int REMEMBERED = 12;

    private final String name;
    private final String prefix;
    private final Supplier<Node> where;
    private final List<WatchMessage> messages = new ArrayList<>();
    private @Nullable StreamObserver<WatchRequest> requests;
    private volatile Duration stall = Duration.ZERO;
    private @Nullable String ended;
    private long next;
    private long seen;
    private int connections;
    private boolean closed;
    /** The most recent connection events, for the error message if the watcher does not catch up. */
    private final ArrayDeque<String> recentEvents = new ArrayDeque<>();

    /**
     * Starts the watcher.
     *
     * @param name its name, for messages
     * @param prefix the prefix of the keys to watch
     * @param startRevision the first revision to watch, greater than 0
     * @param where chooses the node for each connection
     */
    public WatchProcess(String name, String prefix, long startRevision, Supplier<Node> where) {
        this.name = name;
        this.prefix = prefix;
        this.where = where;
        this.next = startRevision;
        this.seen = startRevision - 1;
        connect();
    }

    public String name() {
        return name;
    }

    /** The prefix of the watched keys. */
    public String prefix() {
        return prefix;
    }

    /** The messages received so far. */
    public synchronized List<WatchMessage> messages() {
        return List.copyOf(messages);
    }

    /** The changes received so far, in order of arrival. */
    public synchronized List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        for (WatchMessage message : messages) {
            if (message instanceof WatchMessage.Events events) {
                changes.addAll(events.changes());
            }
        }
        return changes;
    }

    /** The number of connections so far. */
    public synchronized int connections() {
        return connections;
    }

    /** Simulates a slow consumer: blocks for this long when the next response arrives. */
    public void stall(Duration time) {
        stall = time;
    }

    /** Simulates a network failure by cancelling the stream. The watcher then reconnects. */
    public void disconnect() {
        StreamObserver<WatchRequest> stream;
        synchronized (this) {
            stream = requests;
        }
        if (stream != null) {
            note("disconnects");
            stream.onError(io.grpc.Status.CANCELLED.asRuntimeException());
        }
    }

    /** The revision up to which all events have been received. */
    public synchronized long seen() {
        return seen;
    }

    /** Writes the received messages to a history, with the revision that the watcher must have reached. */
    public void record(HistoryRecorder.Worker worker, long until) {
        worker.invoke("watched", name, Map.of("key", prefix));
        worker.ok(HistoryValues.write(messages()), Map.of("until", until, "connections", (long) connections()));
    }

    /**
     * Waits until the watcher has reached a revision and has received at least one message. The second condition is for
     * a watcher that starts beyond that revision: it needs no events, but may not be connected yet.
     */
    public void awaitRevision(long revision, Duration limit) {
        try {
            Await.until(limit, "revision " + revision + " at watcher " + name, () -> {
                synchronized (this) {
                    if (ended != null) {
                        throw new HarnessException("watcher " + name + " was cancelled by the server: " + ended);
                    }
                    return seen >= revision && !messages.isEmpty();
                }
            });
        } catch (HarnessException e) {
            // Describe the watcher's state now, not when the wait began.
            throw new HarnessException(e.getMessage() + " (" + this + ")", e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (requests != null) {
            requests.onError(io.grpc.Status.CANCELLED.asRuntimeException());
        }
    }

    @Override
    public synchronized String toString() {
        return name + " has seen up to " + seen + " over " + connections + " connections; recent events: "
                + recentEvents;
    }

    private synchronized void note(String what) {
        if (recentEvents.size() == REMEMBERED) {
            recentEvents.removeFirst();
        }
        recentEvents.add(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + what);
    }

    /** Reads all changes under a prefix from the MVCC history of one node. */
    public static Timeline timeline(Node node, String prefix, long from, long until) {
        try (WatchProcess watcher = new WatchProcess("timeline", prefix, from, () -> node)) {
            watcher.awaitRevision(until, Await.TIMEOUT);
            return new Timeline(watcher.changes());
        }
    }

    private void connect() {
        try {
            connect(where.get());
        } catch (RuntimeException e) {
            // No node is available right now.
            note("cannot connect: " + e);
            reconnect();
        }
    }

    private synchronized void connect(Node node) {
        if (closed) {
            return;
        }
        connections++;
        note("connection " + connections + " at " + node);
        StreamObserver<WatchRequest> stream = node.client().watch().watch(new Stream(connections));
        requests = stream;
        WatchCreate create = WatchCreate.newBuilder()
                .setWatchId(1)
                .setKeys(KeySelector.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix)))
                .setStartRevision(next)
                .setProgressIntervalMs(PROGRESS_MS)
                .build();
        stream.onNext(WatchRequest.newBuilder().setCreate(create).build());
        stream.onNext(WatchRequest.newBuilder()
                .setProgress(WatchProgressRequest.newBuilder().setWatchId(1))
                .build());
    }

    private synchronized void reconnect() {
        if (!closed && ended == null) {
            CompletableFuture<Void> _ = CompletableFuture.runAsync(
                    this::connect, CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS));
        }
    }

    private synchronized void saw(WatchResponse response) {
        if (response.hasCanceled() && response.getCanceled().getCompactRevision() > 0) {
            next = response.getCanceled().getCompactRevision();
            seen = Math.max(seen, next - 1);
            messages.add(new WatchMessage.Compacted(next));
        } else if (response.hasCanceled()) {
            canceled(response.getCanceled());
        } else if (response.hasCreated()) {
            messages.add(new WatchMessage.Created(response.getCreated().getStartRevision()));
        } else if (response.getProgress()) {
            messages.add(new WatchMessage.Progress(response.getRevision()));
        } else if (response.getEventsCount() > 0) {
            List<Change> changes = new ArrayList<>();
            for (Event event : response.getEventsList()) {
                boolean put = event.getType() == Event.Type.TYPE_PUT;
                changes.add(new Change(
                        event.getEntry().getModRevision(),
                        event.getEntry().getKey().toStringUtf8(),
                        put ? event.getEntry().getValue().toStringUtf8() : null));
            }
            messages.add(new WatchMessage.Events(changes, response.getFragment()));
        }
        if ((response.getProgress() || response.getEventsCount() > 0) && !response.getFragment()) {
            seen = Math.max(seen, response.getRevision());
            next = seen + 1;
        }
    }

    /**
     * Resumes after a retryable cancellation, such as a member's graceful shutdown. Any other cancellation is final.
     */
    private void canceled(WatchCanceled canceled) {
        boolean goesOn = Arrays.stream(ErrorCode.values())
                .anyMatch(code -> code.retryable() && code.name().equals(canceled.getReason()));
        if (!goesOn) {
            ended = canceled.getReason() + ": " + canceled.getMessage();
        }
    }

    private final class Stream implements StreamObserver<WatchResponse> {
        private final int number;
        private final java.util.concurrent.atomic.AtomicBoolean over = new java.util.concurrent.atomic.AtomicBoolean();

        Stream(int number) {
            this.number = number;
        }

        @Override
        public void onNext(WatchResponse response) {
            Duration pause = stall;
            if (!pause.isZero()) {
                stall = Duration.ZERO;
                note("stalls for " + pause);
                Await.sleep(pause);
                note("resumes");
            }
            if (!over.get()) {
                saw(response);
                if (response.hasCanceled()) {
                    finish("canceled " + response.getCanceled().getReason());
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            finish(failure.toString());
        }

        @Override
        public void onCompleted() {
            finish("completed");
        }

        private void finish(String how) {
            note("connection " + number + " closed: " + how);
            if (over.compareAndSet(false, true)) {
                reconnect();
            }
        }
    }
}
