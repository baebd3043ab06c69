package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.HeapScale;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import org.jspecify.annotations.Nullable;

/**
 * The records at a recent revision, computed by undoing the few later changes on top of the latest records. A paginated
 * range is read at the revision of its first page while writes continue. Going through the history of each key, as
 * {@link PastRecords} does, costs about twenty times as much per key.
 */
public final class RewoundRecords implements RecordSource {
    /** The maximum number of revisions to undo. */
    public static final int REVISIONS = 1_000;

    /** The maximum number of keys to undo, because one revision may have changed very many. */
    static final int KEYS = 10_000;

    /** The maximum size of their values. */
    private static final long BYTES = (16L << 20) / HeapScale.divisor();

    private final OrderedReader reader;
    private final RecordSource newest;
    private final PastRecords past;
    private final long revision;
    private final long newestRevision;
    private @Nullable RecordSource rewound;

    /**
     * Creates the records of a revision.
     *
     * @param newest the records at the latest revision that the reader sees
     */
    public RewoundRecords(OrderedReader reader, RecordSource newest, long revision, long newestRevision) {
        this.reader = reader;
        this.newest = newest;
        this.past = new PastRecords(reader, revision);
        this.revision = revision;
        this.newestRevision = newestRevision;
    }

    @Override
    public @Nullable KeyRecord get(ByteString scopedKey) {
        return past.get(scopedKey);
    }

    @Override
    public KeyspaceView.KeyCursor cursor(KeyRange range, boolean descending) {
        return rewound().cursor(range, descending);
    }

    @Override
    public long count(KeyRange range) {
        return rewound().count(range);
    }

    private RecordSource rewound() {
        RecordSource records = rewound;
        if (records == null) {
            StagedRecords staged = new StagedRecords(newest);
            records = rewind(staged) ? staged : past;
            rewound = records;
        }
        return records;
    }

    /** Undoes the later changes. Returns false if there are too many. */
    private boolean rewind(StagedRecords records) {
        int keys = 0;
        long bytes = 0;
        try (RowCursor rows = reader.cursor(Rows.revisionStart(revision + 1), Rows.revisionStart(newestRevision + 1))) {
            for (boolean valid = rows.first(); valid; valid = rows.next()) {
                ByteString key = Rows.keyOfRevision(rows.key());
                // The first later change of a key names its earlier record. Further changes do not matter.
                if (!records.isStaged(key)) {
                    long before = LoggedChange.decode(rows.value()).previousRevision();
                    KeyRecord found = before == 0 ? null : past.recordAt(key, before);
                    records.stage(key, found);
                    bytes += found == null ? 0 : found.value().size();
                    if (++keys > KEYS || bytes > BYTES) {
                        return false;
                    }
                }
            }
        }
        return true;
    }
}
