package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the MVCC history: the past changes that are not yet compacted. Thread-safe. */
public interface History {
    /** The last revision that readers can see. */
    long currentRevision();

    /**
     * The compaction revision. Earlier changes may be gone, but the state and the changes at this revision can still be
     * read.
     */
    long compactRevision();

    /** Where imports have interrupted the history. */
    default ImportMarks importMarks() {
        return ImportMarks.NONE;
    }

    /**
     * Reads whole revisions in ascending order.
     *
     * @param fromRevision the first revision, inclusive
     * @param throughRevision the last revision, inclusive
     * @param range only changes of keys in this range are returned; revisions without such changes are omitted
     * @param maxBytes reading stops after the revision that reaches this size
     * @param withPrevious whether to also fetch the previous records, unless they are compacted
     * @throws dev.store.api.error.StoreException with {@code COMPACTED} if {@code fromRevision < compactRevision()};
     *     the changes of the compaction revision itself are still available
     */
    HistoryPage read(long fromRevision, long throughRevision, KeyRange range, int maxBytes, boolean withPrevious);

    /**
     * Reads in ascending order, and splits a large revision across pages.
     *
     * @param fromRevision the first revision, inclusive
     * @param after the key at which the previous page stopped within that revision, see
     *     {@link HistoryPage#resumeAfterKey}; null for the first page
     * @param throughRevision the last revision, inclusive
     * @throws dev.store.api.error.StoreException as {@link #read(long, long, KeyRange, int, boolean)} does
     */
    default HistoryPage read(HistoryQuery query, long fromRevision, @Nullable ByteString after, long throughRevision) {
        return read(fromRevision, throughRevision, query.range(), query.pageBytes(), query.previous());
    }

    /**
     * One page of history.
     *
     * @param revisions the revisions with matching changes, ascending
     * @param throughRevision all revisions up to this one were scanned completely; the next page starts after it
     * @param resumeAfterKey set if the page also has a part of the next revision: the key of its last change in this page,
     *     after which the next page continues
     * @param rowsRead the cost of the page: the rows that were read, whether or not they matched
     */
    record HistoryPage(
            List<RevisionEvents> revisions,
            long throughRevision,
            @Nullable ByteString resumeAfterKey,
            int rowsRead) {
        public HistoryPage {
            revisions = List.copyOf(revisions);
        }

        /** A page without changes, for which nothing was read. */
        public static HistoryPage empty(long throughRevision) {
            return new HistoryPage(List.of(), throughRevision, null, 0);
        }
    }
}
