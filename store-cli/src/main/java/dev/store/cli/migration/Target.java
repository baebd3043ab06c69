package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of Store that a migration fills. */
interface Target extends AutoCloseable {
    /**
     * A conditional write.
     *
     * @param before the entry that the target must have; null if it must have none
     * @param after null for a deletion
     */
    record Change(
            ByteString key,
            @Nullable Fingerprint before,
            @Nullable Entry after) {}

    /** Delivers every entry that belongs to no lease or session. */
    void scan(Consumer<Entry> entries);

    /** The most changes in one write. */
    int batchSize();

    /** Applies changes in order, and returns the new version for each. Fails if a condition is false. */
    List<Long> write(List<Change> changes);

    /** Whether an empty target has this key and value too. */
    default boolean isBuiltIn(Entry entry) {
        return false;
    }

    /** Moves a znode's sequence counter one step toward a minimum, and returns whether it has reached that minimum. */
    default boolean advanceSequence(ByteString key, long minimum) {
        return true;
    }

    @Override
    default void close() {}

    static LocalFailure changed(String detail) {
        return new LocalFailure(
                "TARGET_CHANGED",
                "another client has changed the data in Store" + detail,
                "Its changes were kept. If applications have switched to Store, do not migrate again. --dry-run lists the differences.",
                ExitCode.CONFLICT);
    }
}
