package dev.store.bench.load;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The watch fan-out workload: clients put a key that many watchers watch.
 *
 * <p>A put completes when it is acknowledged and every watcher has received its event, so no system gets more writes
 * than it can deliver. Each event is timed from the start of its put.
 */
public final class FanOutWorkload implements Workload {
    /** The watched key. No other workload writes it. */
    public static final ByteString KEY = ByteString.copyFromUtf8("watched");

    private static final long OPENING_SECONDS = 120;

    private final Protocol protocol;
    private final int watchers;
    private final int valueBytes;
    private final LatencyRecorder timings;
    private final AtomicReferenceArray<@Nullable Pending> pending;
    private final WatchListener arrivals;

    /** Creates a workload with the settings' number of watchers, and {@code clients} writers. */
    public FanOutWorkload(Protocol protocol, LoadSettings settings, int clients, LatencyRecorder timings) {
        this.protocol = protocol;
        this.watchers = settings.watchers();
        this.valueBytes = Math.max(Long.BYTES + Integer.BYTES, settings.valueBytes());
        this.timings = timings;
        this.pending = new AtomicReferenceArray<>(clients);
        this.arrivals = new WatchListener();
    }

    /** The watch and put operations of one system. */
    public interface Protocol {
        /** Opens the watches, and reports each confirmation and each event to the listener. */
        void watch(int watchers, WatchListener arrivals);

        /** Puts a value for a client. */
        void put(int client, ByteString value, Operation.Callback done);

        /** Closes the watches. */
        void close();
    }

    @Override
    public String name() {
        return "watch, " + watchers + " watchers";
    }

    @Override
    public void prepare() {
        protocol.watch(watchers, arrivals);
        try {
            arrivals.allOpen.get(OPENING_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IllegalStateException refused ? refused : new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "watches open after " + OPENING_SECONDS + " s: " + arrivals.open + " (expected: " + watchers + ")",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while opening watches", e);
        }
    }

    @Override
    public Operation operation() {
        return this::put;
    }

    @Override
    public void close() {
        protocol.close();
    }

    private void put(int client, Operation.Callback done) {
        Pending mine = new Pending(System.nanoTime(), new AtomicInteger(watchers + 1), done);
        pending.set(client, mine);
        byte[] value = new byte[valueBytes];
        ByteBuffer.wrap(value).putLong(mine.startNanos()).putInt(client);
        protocol.put(client, ByteString.copyFrom(value), new Operation.Callback() {
            @Override
            public void succeeded() {
                mine.countDown();
            }

            @Override
            public void failed(String code) {
                // The event of a failed put may still arrive, and must not count towards the client's next put.
                pending.compareAndSet(client, mine, null);
                done.failed(code);
            }
        });
    }

    /** Receives the confirmations, events and failures of the watchers. */
    public final class WatchListener {
        private final AtomicInteger open = new AtomicInteger();
        private final CompletableFuture<Void> allOpen = new CompletableFuture<>();

        private WatchListener() {}

        /** Called when the server has confirmed a watch. */
        public void opened() {
            if (open.incrementAndGet() == watchers) {
                allOpen.complete(null);
            }
        }

        /** Called when a watcher has received a value. */
        public void received(ByteString value) {
            ByteBuffer bytes = value.asReadOnlyByteBuffer();
            long startNanos = bytes.getLong();
            Pending waiting = pending.get(bytes.getInt());
            timings.event(System.nanoTime() - startNanos);
            if (waiting != null && waiting.startNanos() == startNanos) {
                waiting.countDown();
            }
        }

        /** Called when a watcher has received a notification, without a value, that the client's key has changed. */
        public void notified(int client) {
            Pending waiting = pending.get(client);
            if (waiting != null) {
                timings.event(System.nanoTime() - waiting.startNanos());
                waiting.countDown();
            }
        }

        /** Called when a watch was closed, lost events, or could not be opened. */
        public void failed(String code) {
            timings.failed("WATCH_" + code);
            allOpen.completeExceptionally(
                    new IllegalStateException("a watch failed before all " + watchers + " were open: " + code));
        }
    }

    /** A put that waits for its acknowledgement and its events. */
    private record Pending(long startNanos, AtomicInteger left, Operation.Callback done) {
        void countDown() {
            if (left.decrementAndGet() == 0) {
                done.succeeded();
            }
        }
    }
}
