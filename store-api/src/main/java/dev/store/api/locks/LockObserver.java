package dev.store.api.locks;

import dev.store.api.client.Calls;
import dev.store.api.client.ResumingStream;
import dev.store.api.client.RetryTable;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ObserveLockRequest;
import dev.store.api.v1.ObserveLockResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Observes the holder of a lock, until it is closed or gets a permanent error. Only the tasks of its loop use its fields. */
final class LockObserver implements Observation, ResumingStream.Owner<ObserveLockRequest, ObserveLockResponse> {
    private final Calls calls;
    private final String name;
    private final Consumer<Optional<Holder>> listener;
    private final ResumingStream<ObserveLockRequest, ObserveLockResponse> loop;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The holder in the newest message. */
    private @Nullable Holder latest;

    private boolean notified;
    private @Nullable Holder lastNotified;

    LockObserver(Calls calls, String name, Consumer<Optional<Holder>> listener) {
        this.calls = calls;
        this.name = name;
        this.listener = listener;
        this.loop = new ResumingStream<>(calls, RetryTable.WATCH, calls.workers(), this);
    }

    LockObserver start() {
        loop.start();
        return this;
    }

    @Override
    public Calls.Stream<ObserveLockRequest> open(Calls.StreamListener<ObserveLockResponse> responses) {
        Calls.Stream<ObserveLockRequest> opened = calls.stream(LocksGrpc.getObserveLockMethod(), responses);
        opened.send(ObserveLockRequest.newBuilder()
                .setNamespace(calls.namespace())
                .setName(name)
                .build());
        opened.halfClose();
        return opened;
    }

    @Override
    public void onMessage(ObserveLockResponse message) {
        calls.saw(message.getHeader().getRevision());
        latest = message.hasHolder() ? Holder.of(message.getHolder()) : null;
        loop.caughtUp();
        // Behind the waiting messages, so that a slow listener gets only the latest state.
        loop.execute(this::notifyListener);
    }

    private void notifyListener() {
        if (notified && Objects.equals(latest, lastNotified)) {
            return;
        }
        notified = true;
        lastNotified = latest;
        try {
            listener.accept(Optional.ofNullable(latest));
        } catch (RuntimeException | Error e) {
            ended.completeExceptionally(e);
            throw e;
        }
    }

    @Override
    public void onEnded(@Nullable StoreException cause) {
        if (cause != null) {
            ended.completeExceptionally(cause);
        }
    }

    @Override
    public boolean stale() {
        return loop.stale();
    }

    @Override
    public Optional<StoreException> error() {
        return loop.error();
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        loop.end(null);
        ended.complete(null);
    }
}
