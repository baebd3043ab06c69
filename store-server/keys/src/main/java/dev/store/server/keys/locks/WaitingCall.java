package dev.store.server.keys.locks;

import dev.store.api.error.GrpcErrors;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that may wait a long time. It completes exactly once: with a response, an error, a timeout, a
 * cancellation or a shutdown. The first of these decides what happens to the records that the call has written.
 *
 * @param <R> the response
 */
abstract class WaitingCall<R> {
    private final ServerCallStreamObserver<R> observer;
    private final WaitingCalls waitingCalls;
    private final long deadlineNanos;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicBoolean timing = new AtomicBoolean();
    private volatile @Nullable Future<?> clock;
    private volatile @Nullable Runnable cleanup;

    WaitingCall(StreamObserver<R> observer, WaitingCalls waitingCalls, long waitMs) {
        this.observer = (ServerCallStreamObserver<R>) observer;
        this.waitingCalls = waitingCalls;
        this.deadlineNanos = System.nanoTime() + waitMs * 1_000_000L;
    }

    final void start() {
        observer.setOnCancelHandler(() -> step(() -> {
            if (end()) {
                var _ = withdraw();
            }
        }));
        step(() -> {
            waitingCalls.admit(this);
            begin();
        });
    }

    /** Starts the work. */
    abstract void begin();

    /**
     * Removes the records that the call wrote and that no client knows of. Does nothing if they are not known yet.
     *
     * @return the response if the awaited event has already happened
     */
    abstract CompletableFuture<Optional<R>> withdraw();

    /** The error for a timeout. */
    abstract RuntimeException timeoutError();

    /** Whether the call has completed. Code that learns of a write after that must {@link #withdraw} it. */
    final boolean isCompleted() {
        return ended.get();
    }

    /** Sets the action to run on completion, replacing the previous one. */
    final void onCompletion(Runnable action) {
        cleanup = action;
        if (isCompleted()) {
            action.run();
        }
    }

    /** Runs an action after a delay, unless the call has completed by then. */
    final void later(long delayNanos, Runnable action) {
        try {
            var _ = waitingCalls.after(delayNanos, () -> {
                if (!isCompleted()) {
                    step(action);
                }
            });
        } catch (RejectedExecutionException e) {
            stop();
        }
    }

    /** Starts the timeout. */
    final void startTimeout() {
        if (!timing.compareAndSet(false, true)) {
            return;
        }
        try {
            clock = waitingCalls.after(deadlineNanos - System.nanoTime(), () -> step(this::onTimeout));
        } catch (RejectedExecutionException e) {
            stop();
        }
        if (isCompleted()) {
            stopClock();
        }
    }

    private void onTimeout() {
        if (end()) {
            var _ = withdraw().whenComplete((response, failure) -> {
                if (failure != null) {
                    observer.onError(GrpcErrors.toGrpc(failure));
                } else if (response.isPresent()) {
                    send(response.get());
                } else {
                    observer.onError(GrpcErrors.toGrpc(timeoutError()));
                }
            });
        }
    }

    private void send(R response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    /** Sends the response; false if the call has already completed. */
    final boolean respond(R response) {
        if (!end()) {
            return false;
        }
        send(response);
        return true;
    }

    /** Fails the call unless it has already completed. */
    final void fail(Throwable error) {
        if (end()) {
            observer.onError(GrpcErrors.toGrpc(error));
        }
    }

    /** Fails the call because this member is shutting down. Its records are kept. */
    final void stop() {
        fail(WaitingCalls.stopping());
    }

    /** Continues with the result of a future, or fails the call. */
    final <T> void then(CompletableFuture<T> work, Consumer<T> next) {
        var _ = work.whenComplete((result, failure) -> {
            if (failure == null) {
                step(() -> next.accept(result));
            } else {
                fail(failure);
            }
        });
    }

    /**
     * Runs an action outside the call's gRPC context. Started work must finish and be undone even after a cancellation,
     * when its reads would have no time left.
     */
    private void step(Runnable action) {
        Context before = Context.ROOT.attach();
        try {
            action.run();
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            Context.ROOT.detach(before);
        }
    }

    private boolean end() {
        if (!ended.compareAndSet(false, true)) {
            return false;
        }
        stopClock();
        waitingCalls.ended(this);
        Runnable action = cleanup;
        if (action != null) {
            action.run();
        }
        return true;
    }

    private void stopClock() {
        Future<?> running = clock;
        if (running != null) {
            running.cancel(false);
        }
    }
}
