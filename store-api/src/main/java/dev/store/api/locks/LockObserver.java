package dev.store.api.locks;

import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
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

    /** The interval at which the observer reconnects, so that it follows the client to a member that has come back. */
    private static final Backoff REBALANCE_INTERVAL = Backoff.of(Duration.ofMinutes(30), Duration.ofMinutes(30));

    private final Calls calls;
    private final String name;
    private final Consumer<Optional<Holder>> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile Calls.@Nullable Stream<ObserveLockRequest> stream;
    private volatile Runnable cancelMove = () -> {};
    private int failures;

    // Guarded by this.
    private Optional<Holder> present = Optional.empty();
    private boolean news;
    private boolean telling;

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
        Calls.Stream<ObserveLockRequest> opened = calls.stream(LocksGrpc.getObserveLockMethod(), new Listener());
        stream = opened;
        opened.send(ObserveLockRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setName(name)
                .build());
        opened.halfClose();
        cancelMove = calls.after(REBALANCE_INTERVAL.pause(0), opened::cancel);
        if (ended.isDone()) {
            opened.cancel();
        }
    }

    /** Notifies the listener on a thread that it may block. While it blocks, only the latest state is kept. */
    private void arrived(Optional<Holder> holder) {
        synchronized (this) {
            present = holder;
            news = true;
            if (telling) {
                return;
            }
            telling = true;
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
                if (!news || ended.isDone()) {
                    telling = false;
                    return;
                }
                news = false;
                holder = present;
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

    private final class Listener implements Calls.StreamListener<ObserveLockResponse> {
        @Override
        public void onMessage(ObserveLockResponse message) {
            failures = 0;
            calls.saw(message.getHeader().getRevision());
            arrived(message.hasHolder() ? Optional.of(Holder.of(message.getHolder())) : Optional.empty());
        }

        @Override
        public void onEnd(@Nullable StoreException error) {
            cancelMove.run();
            if (ended.isDone()) {
                return;
            }
            if (calls.closed() || (error != null && !error.code().retryable())) {
                ended.completeExceptionally(
                        error != null ? error : new IllegalStateException("client: closed (expected: open)"));
                return;
            }
            var unused = calls.after(BACKOFF.pause(++failures), LockObserver.this::open);
        }
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        ended.complete(null);
        cancelMove.run();
        Calls.Stream<ObserveLockRequest> open = stream;
        if (open != null) {
            open.cancel();
        }
    }
}
