package dev.store.raft.keyspace.rows;

import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.storage.OrderedReader;
import java.nio.charset.StandardCharsets;

/** Reads and encodes the metadata row that stores the {@link ClusterIncarnation}. */
public final class IncarnationRow {
    private IncarnationRow() {}

    public static ClusterIncarnation read(OrderedReader reader) {
        byte[] row = reader.get(Rows.META_INCARNATION);
        return row == null
                ? ClusterIncarnation.FIRST
                : new ClusterIncarnation(
                        new String(row, 16, row.length - 16, StandardCharsets.UTF_8),
                        Rows.getLong(row, 0),
                        Rows.getLong(row, 8));
    }

    public static byte[] encode(ClusterIncarnation incarnation) {
        byte[] id = incarnation.clusterId().getBytes(StandardCharsets.UTF_8);
        byte[] row = new byte[16 + id.length];
        Rows.putLong(row, 0, incarnation.firstRevision());
        Rows.putLong(row, 8, incarnation.firstIndex());
        System.arraycopy(id, 0, row, 16, id.length);
        return row;
    }
}
