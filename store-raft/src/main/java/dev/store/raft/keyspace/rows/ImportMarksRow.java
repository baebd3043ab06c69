package dev.store.raft.keyspace.rows;

import dev.store.raft.keyspace.ImportMarks;
import dev.store.raft.storage.OrderedReader;
import java.util.ArrayList;
import java.util.List;

/** Encodes the row with the {@link ImportMarks}. This is a stored format. */
public final class ImportMarksRow {
    private ImportMarksRow() {}

    public static ImportMarks read(OrderedReader reader) {
        byte[] stored = reader.get(Rows.META_IMPORTS);
        if (stored == null) {
            return ImportMarks.NONE;
        }
        RowReader row = new RowReader(stored);
        List<ImportMarks.Jump> jumps = new ArrayList<>();
        for (long left = row.number(); left > 0; left--) {
            jumps.add(new ImportMarks.Jump(row.number(), row.number()));
        }
        List<ImportMarks.Prefix> prefixes = new ArrayList<>();
        while (row.hasMore()) {
            prefixes.add(new ImportMarks.Prefix(row.number(), row.bytes()));
        }
        return new ImportMarks(jumps, prefixes);
    }

    public static byte[] encode(ImportMarks marks) {
        RowWriter row = new RowWriter(64).number(marks.jumps().size());
        marks.jumps().forEach(jump -> row.number(jump.revision()).number(jump.skipped()));
        marks.prefixes().forEach(prefix -> row.number(prefix.revision()).bytes(prefix.scoped()));
        return row.done();
    }
}
