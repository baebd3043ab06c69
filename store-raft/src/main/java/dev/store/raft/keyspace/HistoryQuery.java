package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import java.util.function.Predicate;

/**
 * The filters and page sizes for a read of the history.
 *
 * @param range the keys
 * @param puts whether to return puts
 * @param deletes whether to return deletions
 * @param previous whether to also fetch the previous records, unless they are compacted
 * @param pageBytes a page stops after the revision that reaches this size
 * @param partBytes a larger revision is split, so that it is never in memory as a whole; a part has at least one change
 * @param keys tests the scoped keys of the range; the other changes are skipped before they are decoded
 */
public record HistoryQuery(
        KeyRange range,
        boolean puts,
        boolean deletes,
        boolean previous,
        int pageBytes,
        int partBytes,
        Predicate<ByteString> keys) {
    /** A query for all keys of a range. */
    public HistoryQuery(KeyRange range, boolean puts, boolean deletes, boolean previous, int pageBytes, int partBytes) {
        this(range, puts, deletes, previous, pageBytes, partBytes, _ -> true);
    }
}
