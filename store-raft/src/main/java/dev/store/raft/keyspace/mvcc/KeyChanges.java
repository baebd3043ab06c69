package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.rows.LoggedChange;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import java.util.function.Predicate;

/**
 * Reads the changes of one key through the history index, newest first.
 *
 * <p>It returns only the rows that the {@link PhysicalCompactor} keeps, so the result does not depend on how far this
 * member has got with removing the others. These are all changes from the compaction revision on, and the put that was
 * current at that revision.
 */
public final class KeyChanges {
    private KeyChanges() {}

    /** Visits the changes at or before {@code maxRevision} until the visitor returns false. */
    public static void visit(
            OrderedReader reader,
            ByteString scopedKey,
            long maxRevision,
            long compactRevision,
            Predicate<KeyEvent> visitor) {
        // Starting below the compaction revision could find a put that was already replaced at that revision.
        byte[] first = Rows.history(scopedKey, Math.max(maxRevision, compactRevision));
        try (RowCursor rows = reader.cursor(first, Rows.historyEnd(scopedKey))) {
            for (boolean valid = rows.first(); valid; valid = rows.next()) {
                long revision = Rows.revisionOfHistory(rows.key());
                if (revision > maxRevision) {
                    return;
                }
                KeyEvent change = change(reader, scopedKey, revision);
                boolean compacted = change.isDelete() && revision < compactRevision;
                if (compacted || !visitor.test(change) || revision <= compactRevision) {
                    return;
                }
            }
        }
    }

    private static KeyEvent change(OrderedReader reader, ByteString scopedKey, long revision) {
        byte[] row = reader.get(Rows.revision(revision, scopedKey));
        if (row == null) {
            throw new IllegalStateException("history: no change of a key at revision " + revision + " (expected: one)");
        }
        LoggedChange change = LoggedChange.decode(row);
        return new KeyEvent(scopedKey, revision, change.current(), null, change.atMs(), change.by());
    }
}
