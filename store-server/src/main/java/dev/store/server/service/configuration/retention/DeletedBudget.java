package dev.store.server.service.configuration.retention;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.QuotaRecord;
import dev.store.server.core.records.ConfigHeads;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Bounds the disk space of a namespace's deleted entries, which its quota does not count, to as many bytes as that quota. One pass
 * over the entries measures them. If they exceed the budget, a second pass purges those that were deleted first.
 */
final class DeletedBudget {
    /** Bounds the memory of a pass. The next sweep purges more. */
    private static final int MAX_REVISIONS = 20_000;

    private final long maxBytes;
    /** The bytes that each of the oldest revisions has deleted. */
    private final NavigableMap<Long, Long> oldest = new TreeMap<>();

    private long bytes;
    private long evictedThrough;

    DeletedBudget(KeyspaceView view, String namespace) {
        maxBytes = view.get(
                        Scope.records(ScopedKey.DEFAULT_NAMESPACE).key(RecordKey.of(RecordKind.QUOTA, namespace)), 0)
                .map(row -> ConfigHeads.parse(QuotaRecord.parser(), row.value())
                        .getQuota()
                        .getBytes())
                .orElse(0L);
    }

    boolean isLimited() {
        return maxBytes > 0;
    }

    /** Counts an entry that was deleted at a revision, and returns false if it was evicted. */
    boolean keeps(long revision, long entryBytes) {
        bytes += entryBytes;
        oldest.merge(revision, entryBytes, Long::sum);
        if (oldest.size() > MAX_REVISIONS) {
            oldest.pollLastEntry();
        }
        return revision > evictedThrough;
    }

    /** Ends the first pass, and returns whether a second one is needed. */
    boolean evict() {
        while (bytes > maxBytes && !oldest.isEmpty()) {
            Map.Entry<Long, Long> first = oldest.pollFirstEntry();
            evictedThrough = first.getKey();
            bytes -= first.getValue();
        }
        return evictedThrough > 0;
    }
}
