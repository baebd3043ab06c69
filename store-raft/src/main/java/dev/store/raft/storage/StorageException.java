package dev.store.raft.storage;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Thrown when the storage has failed. The failure must not be ignored: the process must exit. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** RocksDB reports these as plain I/O errors, which differ from a full disk only in their text. */
    private static final Pattern LOST = Pattern.compile(
            "(\\.sst|CURRENT|(MANIFEST|OPTIONS)-\\d+): No such file|While pread .*: Input/output error");

    /** RocksDB reports any table file that it cannot open as a corrupt MANIFEST. */
    private static final Pattern INACCESSIBLE =
            Pattern.compile("Too many open files|Permission denied|Cannot allocate memory");

    public StorageException(String message, @Nullable Throwable cause) {
        super(cause == null ? message : message + ": " + cause.getMessage(), cause);
    }

    /** Whether RocksDB reported a damaged file, a missing one, or an unreadable sector. */
    public boolean isCorruption() {
        if (!(getCause() instanceof RocksDBException rocks) || rocks.getStatus() == null) {
            return false;
        }
        String message = String.valueOf(rocks.getMessage());
        return (rocks.getStatus().getCode() == Status.Code.Corruption
                        && !INACCESSIBLE.matcher(message).find())
                || LOST.matcher(message).find();
    }
}
