package dev.store.server.compat.consul.kv;

import com.google.protobuf.ByteString;
import dev.store.server.core.memory.BoundedMap;
import java.util.Map;

/**
 * Computes the {@code X-Consul-Index} of a key or prefix, and remembers the last one in an LRU cache.
 *
 * <p>A put shows in the revisions of the entries. A deletion only leaves fewer entries, and the remembered count
 * distinguishes it from no change. For a prefix that is not in the cache, the index is computed from the entries alone.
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
