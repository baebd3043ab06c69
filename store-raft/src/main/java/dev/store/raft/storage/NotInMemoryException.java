package dev.store.raft.storage;

/** Thrown when a memory-only read needs data from disk. The read must be retried on a thread that may block. */
public final class NotInMemoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotInMemoryException() {
        super("not in memory", null, false, false);
    }
}
