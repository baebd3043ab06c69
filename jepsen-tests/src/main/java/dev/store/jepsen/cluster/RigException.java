package dev.store.jepsen.cluster;

import org.jspecify.annotations.Nullable;

/** Thrown when the test harness fails, or when the cluster does not reach an awaited state in time. */
public class RigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RigException(String message) {
        super(message);
    }

    public RigException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
