package dev.store.cli.programs;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.cli.error.ExitCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A subscription to one input: an entry, a key, a prefix or a service. It reconnects by itself, and keeps its last state. */
abstract class Feed implements AutoCloseable {
    final Inputs inputs;

    private final String description;

    /** Completes with the initial state, or with an error that a reconnection is unlikely to cure. */
    private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

    private volatile boolean loaded;
    private volatile boolean ended;
    private volatile @Nullable StoreException error;

    Feed(Inputs inputs, String description) {
        this.inputs = inputs;
        this.description = description;
    }

    /** Subscribes. */
    abstract void start();

    @Override
    public abstract void close();

    /** Records that the subscription has delivered a complete state. */
    final void delivered() {
        loaded = true;
        error = null;
        // The reader that waits for the first answer needs no second notification.
        if (!answered.complete(true)) {
            inputs.changed();
        }
    }

    final void interrupted(StoreException cause) {
        error = cause;
        if (loaded) {
            inputs.interrupted(cause);
        } else if (ExitCode.of(cause.code()) != ExitCode.UNAVAILABLE) {
            answered.complete(false);
        }
    }

    /** Records that the subscription will not reconnect, so that the next reading replaces it. */
    final void failed(StoreException cause) {
        error = cause;
        loaded = false;
        ended = true;
        if (!answered.complete(false)) {
            inputs.changed();
        }
    }

    final boolean hasEnded() {
        return ended;
    }

    /** Waits for the initial state. */
    final void await() {
        try {
            answered.get(inputs.timeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // The reader gives up, so a late answer must notify it.
            answered.complete(false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        StoreException cause = error;
        if (!loaded) {
            throw classify(
                    cause != null
                            ? cause
                            : new StoreException(
                                    ErrorCode.DEADLINE_EXCEEDED,
                                    "no member sent " + description + " within "
                                            + inputs.timeout().toMillis() + " ms"));
        }
    }

    /** The error for a subscription whose member is behind the majority, for example because it is cut off. */
    final StoreException lagging() {
        return new StoreException(
                ErrorCode.DEADLINE_EXCEEDED,
                "the member that sends " + description + " did not catch up with the majority within "
                        + inputs.timeout().toMillis() + " ms");
    }

    /** Waits for a request about this input. */
    final <T> T join(CompletableFuture<T> request) {
        try {
            return request.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StoreException cause ? classify(cause) : e;
        }
    }

    /** An outage or an expired credential says nothing about a version, and so must not abort a canary release. */
    final RuntimeException classify(StoreException cause) {
        int code = ExitCode.of(cause.code());
        return code == ExitCode.UNAVAILABLE
                        || code == ExitCode.UNKNOWN
                        || code == ExitCode.FAILED
                        || cause.code() == ErrorCode.UNAUTHENTICATED
                ? cause
                : new Rejection("cannot read " + description, String.valueOf(cause.getMessage()), code);
    }
}
