package dev.store.raft.storage;

import java.util.function.Supplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Restricts reads to memory on a thread that must not block on disk I/O, such as an event loop, because a disk can hang
 * for seconds. A read of data that is not in memory fails with {@link NotInMemoryException}, and the caller retries it
 * on another thread.
 */
public final class MemoryOnly {
    private static final ThreadLocal<Boolean> HERE = ThreadLocal.withInitial(() -> false);

    private MemoryOnly() {}

    /** Runs a read on this thread without accessing any file. */
    public static <T> T read(Supplier<T> read) {
        HERE.set(true);
        try {
            return read.get();
        } finally {
            HERE.set(false);
        }
    }

    /** Whether the current thread must not read files. */
    static boolean isActive() {
        return HERE.get();
    }

    /** Converts a failed RocksDB read into the matching exception. */
    static RuntimeException failure(String what, RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete
                ? new NotInMemoryException()
                : new StorageException(what, e);
    }
}
