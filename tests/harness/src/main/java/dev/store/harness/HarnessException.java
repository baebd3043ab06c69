package dev.store.harness;

import org.jspecify.annotations.Nullable;

/** Thrown when the test harness fails, or when the cluster does not reach an awaited state in time. */
public class HarnessException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public HarnessException(String message) {
        super(message);
    }

    public HarnessException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
