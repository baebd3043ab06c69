package dev.store.server.configuration.upkeep;

import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.QuotaRecord;
import dev.store.server.kernel.records.ConfigHeads;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Bounds the disk space of a namespace's deleted entries, which its quota does not count, to as many bytes as that quota. One pass
 * over the entries measures them. If they exceed the budget, a second pass purges the oldest entries of whichever
 * group holds the most bytes, so that the turnover of one group does not displace the history of a smaller one.
 */
final class DeletedBudget {
    /** Bounds the memory of a pass. The next sweep purges more. */
    private static final int MAX_REVISIONS = 20_000;

    /**
     * The entries of a group that one revision has deleted.
     *
     * @param groupBytes the bytes that the group holds once its older entries are purged
     */
    private record Candidate(String group, long groupBytes, long revision, long bytes) {}

    private final long maxBytes;

    /** In the order of eviction. */
    private final NavigableSet<Candidate> candidates = new TreeSet<>(Comparator.comparingLong(Candidate::groupBytes)
            .reversed()
            .thenComparingLong(Candidate::revision)
            .thenComparing(Candidate::group));

    /** The last evicted revision of each group; empty during the first pass. */
    private final Map<String, Long> evictedThrough = new HashMap<>();

    /** The bytes that each of the oldest revisions has deleted in the current group. */
    private final NavigableMap<Long, Long> oldest = new TreeMap<>();

    private String group = "";
    private long groupBytes;
    private long bytes;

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

    /** Counts an entry that was deleted at a revision, and returns false if it was evicted. Entries arrive by group. */
    boolean keeps(String entryGroup, long revision, long entryBytes) {
        if (!evictedThrough.isEmpty()) {
            return revision > evictedThrough.getOrDefault(entryGroup, 0L);
        }
        if (!entryGroup.equals(group)) {
            endGroup();
            group = entryGroup;
        }
        bytes += entryBytes;
        groupBytes += entryBytes;
        oldest.merge(revision, entryBytes, Long::sum);
        if (oldest.size() > MAX_REVISIONS) {
            oldest.pollLastEntry();
        }
        return true;
    }

    private void endGroup() {
        for (Map.Entry<Long, Long> deletion : oldest.entrySet()) {
            candidates.add(new Candidate(group, groupBytes, deletion.getKey(), deletion.getValue()));
            groupBytes -= deletion.getValue();
            if (candidates.size() > MAX_REVISIONS) {
                candidates.pollLast();
            }
        }
        oldest.clear();
        groupBytes = 0;
    }

    /** Ends the first pass, and returns whether a second one is needed. */
    boolean evict() {
        endGroup();
        for (Candidate next : candidates) {
            if (bytes <= maxBytes) {
                break;
            }
            evictedThrough.put(next.group(), next.revision());
            bytes -= next.bytes();
        }
        return !evictedThrough.isEmpty();
    }
}
