package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.WriteBatchBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tracks which keys are attached to which lease, including the unwritten changes of the current entry. */
final class StagedAttachments {
    private final OrderedReader reader;
    private final WriteBatchBuffer batch;
    /**
     * The keys that this entry attached to each lease. Detached keys are not tracked, because one deletion may detach
     * very many. The record of a key says which lease it is really on.
     */
    private final Map<Long, TreeSet<ByteString>> staged = new TreeMap<>();

    StagedAttachments(OrderedReader reader, WriteBatchBuffer batch) {
        this.reader = reader;
        this.batch = batch;
    }

    /** Records that a key moved from one lease to another; 0 means no lease. */
    void change(ByteString key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != 0) {
            batch.delete(Rows.attachment(from, key));
        }
        if (to != 0) {
            batch.put(Rows.attachment(to, key), new byte[0]);
            staged.computeIfAbsent(to, id -> new TreeSet<>(ByteString.unsignedLexicographicalComparator()))
                    .add(key);
        }
    }

    /** The keys attached to a lease, in order. The list may include keys that this entry has detached. */
    List<ByteString> keys(long leaseId) {
        List<ByteString> stored = LeaseTable.keys(reader, leaseId);
        Set<ByteString> attached = staged.getOrDefault(leaseId, new TreeSet<>());
        if (attached.isEmpty()) {
            return stored;
        }
        TreeSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        keys.addAll(stored);
        keys.addAll(attached);
        return List.copyOf(keys);
    }
}
