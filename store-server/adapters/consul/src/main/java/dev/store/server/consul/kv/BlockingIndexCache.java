package dev.store.server.consul.kv;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.store.server.kernel.collections.BoundedMap;
import java.util.Map;
import java.util.OptionalLong;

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
    public record Selection(String namespace, ByteString selected, boolean all) {
        /** Replaces a long prefix with its hash, which bounds the cache's memory. */
        private Selection cacheKey() {
            return selected.size() <= MAX_PREFIX_BYTES
                    ? this
                    : new Selection(
                            namespace,
                            ByteString.copyFrom(Hashing.sha256()
                                    .hashBytes(selected.toByteArray())
                                    .asBytes()),
                            all);
        }
    }

    /**
     * @param since the revision from which the keys are known to be unchanged. If it is above the index, a deletion may lie between them
     * @param readAt the revision of the last read
     */
    private record CachedIndex(long index, long newest, int count, long since, long readAt) {}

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
        CachedIndex before = cache.get(selected.cacheKey());
        long index;
        // A key that exists has not been deleted since its mod revision.
        long since = selected.all || seen.count == 0 ? seen.revision : 0;
        if (before != null && before.newest == seen.newest && before.count == seen.count) {
            index = before.index;
            since = before.since;
        } else if (before == null || seen.newest > before.index) {
            index = seen.newest;
        } else {
            index = seen.revision;
        }
        // An empty result gets the current revision as its index, so that a blocking query waits for the first put.
        long result = Math.max(index == 0 ? seen.revision : index, known <= seen.revision ? known : 0);
        cache.put(selected.cacheKey(), new CachedIndex(result, seen.newest, seen.count, since, seen.revision));
        return result;
    }

    /** Whether a deletion after an index may be unknown to the cache, so that only the history can rule it out. */
    synchronized boolean isUnproven(Selection selected, long index) {
        CachedIndex last = cache.get(selected.cacheKey());
        return last != null && last.since > index;
    }

    /** Notes that a watch has seen no change after an index, up to and including a revision. */
    synchronized void unchanged(Selection selected, long index, long revision) {
        CachedIndex last = cache.get(selected.cacheKey());
        if (last != null && index < last.since && last.since <= revision) {
            cache.put(selected.cacheKey(), new CachedIndex(last.index, last.newest, last.count, index, last.readAt));
        }
    }

    /**
     * Decides about a query whose index is older than the history, which therefore cannot show a deletion. The index of a quiet
     * prefix is always that old, so its polls must keep waiting: many clients reload whenever the index rises.
     *
     * @return the least index of an immediate response; empty if the last read shows that nothing changed until the compaction
     */
    synchronized OptionalLong respondsAfterCompaction(Selection selected, long index, long compacted) {
        CachedIndex last = cache.get(selected.cacheKey());
        if (last == null) {
            return OptionalLong.of(compacted);
        }
        if (last.since > index) {
            return OptionalLong.of(last.since);
        }
        // A new read is compared with the last one, and raises the index only if they differ.
        return last.index > index || last.readAt < compacted ? OptionalLong.of(index) : OptionalLong.empty();
    }
}
