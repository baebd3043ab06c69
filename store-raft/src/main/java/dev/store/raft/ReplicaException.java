package dev.store.raft;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a replica cannot start or a snapshot cannot be restored. The message tells the operator why, and what to
 * do.
 */
public final class ReplicaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean retryable;

    public ReplicaException(String message) {
        this(message, null, false);
    }

    public ReplicaException(String message, @Nullable Throwable cause) {
        this(message, cause, false);
    }

    private ReplicaException(String message, @Nullable Throwable cause, boolean retryable) {
        super(message, cause);
        this.retryable = retryable;
    }

    /** A failure with no sign that the data is damaged or belongs to another member, such as too many open files. */
    public static ReplicaException retryable(String message, @Nullable Throwable cause) {
        return new ReplicaException(message, cause, true);
    }

    /** Whether another attempt with the same data may succeed. */
    public boolean isRetryable() {
        return retryable;
    }

    /** Describes a failure for a message, after unwrapping any {@link CompletionException}. */
    public static String describe(@Nullable Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause == null
                ? "Ratis rejected the request"
                : cause.getClass().getSimpleName() + ": " + cause.getMessage();
    }
}
