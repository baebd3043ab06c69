package dev.store.server.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The place that holds a backup: small immutable objects, whose paths have {@code /} as the separator. All methods block. */
interface Target {

    /** The size at which snapshots and changes are split, so that any object fits in memory. */
    int PART_BYTES = 2 << 20;

    /** Above one part and the largest log entry. */
    int MAX_OBJECT_BYTES = 16 << 20;

    /** A failure that repeating the request cannot cure, such as a denied permission. */
    final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        Refused(String message) {
            super(message);
        }
    }

    static Target of(BackupSettings settings) {
        return settings.isBucket() ? S3Target.open(settings) : new DirectoryTarget(Path.of(settings.target()));
    }

    /** Stores an object durably and atomically. */
    void put(String path, byte[] content) throws IOException;

    /** Returns an object; null if it does not exist. */
    byte @Nullable [] get(String path) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String path) throws IOException;

    /**
     * Visits the name and size of each child of a directory, in any order. The name of a subdirectory ends with {@code /}.
     *
     * @param directory empty, or a path that ends with {@code /}
     */
    void list(String directory, ObjLongConsumer<String> visitor) throws IOException;
}
