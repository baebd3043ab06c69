package dev.store.raft.storage;

import org.jspecify.annotations.Nullable;

/** Thrown when stored files are known to be damaged or missing, as opposed to being inaccessible for the moment. */
public final class DamageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DamageException(String message) {
        super(message);
    }

    public DamageException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Describes the damage that caused a failure; null if the failure shows none. */
    public static @Nullable String describe(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamageException
                    || (cause instanceof StorageException storage && storage.isCorruption())) {
                return cause.getMessage();
            }
        }
        return null;
    }
}
