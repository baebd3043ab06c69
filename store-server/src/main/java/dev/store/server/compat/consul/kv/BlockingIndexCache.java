package dev.store.server.compat.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.server.core.collections.BoundedMap;
import java.util.Map;

/**
 * Computes the {@code X-Consul-Index} for blocking queries on a key or prefix, and keeps the last index of each in an
 * LRU cache.
 *
 * <p>The index must rise with every change. A put is easy to detect, because it raises the mod revision of an entry. A
 * deletion leaves no entry with a newer revision, so the cache also stores the number of entries, and a lower number
 * reveals the deletion. For a prefix that is not in the cache, the index is computed from the entries alone.
 */
public final class BlockingIndexCache {
    private static final int MAX_ENTRIES = 10_000;
    private static final int MAX_PREFIX_BYTES = 256;

    /**
     * The keys that a query selects.
     *
     * @param selected a prefix, or a single key
     */
    public record Selection(String namespace, ByteString selected, boolean all) {}

    private record CachedIndex(long index, long newest, int count) {}

    private final Map<Selection, CachedIndex> cache = BoundedMap.lru(MAX_ENTRIES);

    /**
     * A summary of one read.
     *
     * @param revision the revision of the read
     * @param newest the highest mod revision of the entries; 0 if there are none
     * @param count falls when an entry is deleted or a lock is released
     */
    public record ReadSummary(long revision, long newest, int count) {
        static ReadSummary of(KvEntries entries) {
            // The release of a lock is a change too.
            long held = entries.all().stream()
                    .filter(entry -> entry.session() != null)
                    .count();
            return new ReadSummary(
                    entries.revision(),
                    entries.newestModRevision(),
                    entries.all().size() + (int) held);
        }
    }

    /**
     * The index for a read.
     *
     * @param known the lower bound of the result; ignored if the cluster has not reached that revision
     */
    public synchronized long of(Selection selected, ReadSummary seen, long known) {
        CachedIndex before = cache.get(selected);
        long index;
        if (before != null && before.newest == seen.newest && before.count == seen.count) {
            index = before.index;
        } else if (before == null || seen.newest > before.index) {
            index = seen.newest;
        } else {
            index = seen.revision;
        }
        // An empty result gets the current revision as its index, so that a blocking query waits for the first put.
        long result = Math.max(index == 0 ? seen.revision : index, known <= seen.revision ? known : 0);
        if (selected.selected.size() <= MAX_PREFIX_BYTES) {
            cache.put(selected, new CachedIndex(result, seen.newest, seen.count));
        }
        return result;
    }
}
