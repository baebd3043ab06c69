package dev.store.api.locks;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ObserveLockRequest;
import dev.store.api.v1.ObserveLockResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Observes the holder of a lock, with failover between members, until it is closed or gets a permanent error. */
final class LockObserver implements Observation {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(25), Duration.ofSeconds(1));

    /** How long an observation that has worked retries after UNAUTHENTICATED, as a watch does. A token rotation may be late. */
    private static final long NEW_TOKEN_NANOS = Duration.ofMinutes(1).toNanos();

    private final Calls calls;
    private final String name;
    private final Consumer<Optional<Holder>> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The stream to cancel on close; it may have ended already. */
    @GuardedBy("this")
    private Calls.@Nullable Stream<ObserveLockRequest> stream;

    /** The listener of the current stream; null between streams. */
    @GuardedBy("this")
    private @Nullable Listener streamToken;

    /** The streams that have ended since the last message, for the backoff. */
    @GuardedBy("this")
    private int failures;

    /** When the first of these streams ended. */
    @GuardedBy("this")
    private long firstFailureNanos;

    /** Whether any message has arrived. */
    @GuardedBy("this")
    private boolean served;

    /** The holder in the newest message. */
    @GuardedBy("this")
    private Optional<Holder> latest = Optional.empty();

    /** Whether a message has arrived since the worker last read the holder. */
    @GuardedBy("this")
    private boolean dirty;

    /** Whether a worker is scheduled or is calling the listener. There is at most one. */
    @GuardedBy("this")
    private boolean delivering;

    // Used by one notifying thread at a time.
    private boolean notified;
    private @Nullable Holder lastNotified;

    LockObserver(Calls calls, String name, Consumer<Optional<Holder>> listener) {
        this.calls = calls;
        this.name = name;
        this.listener = listener;
    }

    LockObserver start() {
        open();
        return this;
    }

    private void open() {
        if (ended.isDone()) {
            return;
        }
        Listener token = new Listener();
        synchronized (this) {
            streamToken = token;
        }
        Calls.Stream<ObserveLockRequest> opened = calls.stream(LocksGrpc.getObserveLockMethod(), token);
        opened.send(ObserveLockRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setName(name)
                .build());
        opened.halfClose();
        synchronized (this) {
            // The stream may have failed by now, and must not overwrite its successor.
            if (streamToken == token && !ended.isDone()) {
                stream = opened;
                return;
            }
        }
        opened.cancel();
    }

    /** Notifies the listener on a thread that it may block. While it blocks, only the latest state is kept. */
    private void arrived(Optional<Holder> holder) {
        synchronized (this) {
            failures = 0;
            served = true;
            latest = holder;
            dirty = true;
            if (delivering) {
                return;
            }
            delivering = true;
        }
        try {
            calls.workers().execute(this::notifyListener);
        } catch (RejectedExecutionException e) {
            notifyListener();
        }
    }

    private void notifyListener() {
        while (true) {
            Optional<Holder> holder;
            synchronized (this) {
                if (!dirty || ended.isDone()) {
                    delivering = false;
                    return;
                }
                dirty = false;
                holder = latest;
            }
            // After a reconnection, the current state is sent again.
            if (!notified || !Objects.equals(holder.orElse(null), lastNotified)) {
                notified = true;
                lastNotified = holder.orElse(null);
                try {
                    listener.accept(holder);
                } catch (RuntimeException | Error e) {
                    ended.completeExceptionally(e);
                    close();
                }
            }
        }
    }

    private synchronized boolean isPermanent(ErrorCode code) {
        return code == ErrorCode.UNAUTHENTICATED
                ? !served || System.nanoTime() - firstFailureNanos > NEW_TOKEN_NANOS
                : !code.retryable();
    }

    private final class Listener implements Calls.StreamListener<ObserveLockResponse> {
        @Override
        public void onMessage(ObserveLockResponse message) {
            calls.saw(message.getHeader().getRevision());
            arrived(message.hasHolder() ? Optional.of(Holder.of(message.getHolder())) : Optional.empty());
        }

        @Override
        public void onEnd(@Nullable StoreException error) {
            Duration pause;
            boolean permanent;
            synchronized (LockObserver.this) {
                streamToken = null;
                if (failures == 0) {
                    firstFailureNanos = System.nanoTime();
                }
                permanent = error != null && isPermanent(error.code());
                pause = BACKOFF.pause(++failures);
            }
            if (ended.isDone()) {
                return;
            }
            if (calls.closed() || permanent) {
                ended.completeExceptionally(
                        error != null ? error : new IllegalStateException("client: closed (expected: open)"));
                return;
            }
            var unused = calls.after(pause, LockObserver.this::open);
        }
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        ended.complete(null);
        Calls.Stream<ObserveLockRequest> open;
        synchronized (this) {
            open = stream;
        }
        if (open != null) {
            open.cancel();
        }
    }
}
