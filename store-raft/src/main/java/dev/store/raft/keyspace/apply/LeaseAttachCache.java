package dev.store.raft.keyspace.apply;

import dev.store.raft.access.AccessTable;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches, for each lease, the last caller that attached a key and was authorized to change all keys on the lease. A
 * lease may have ten thousand keys, and the cache avoids checking all of them for each attachment. It holds only facts
 * that follow from the state, so its content may differ between members.
 */
final class LeaseAttachCache {
    private static final int MAX_LEASES = 10_000;

    private final TreeMap<Long, String> last = new TreeMap<>();
    private @Nullable AccessTable table;

    /** Whether a principal is the cached one for a lease, and the permissions are unchanged since. */
    boolean isLast(long leaseId, String principal, AccessTable now) {
        if (table != now) {
            last.clear();
            table = now;
        }
        return principal.equals(last.get(leaseId));
    }

    /** Records that a principal may change all keys on a lease, and is attaching one. */
    void attaches(long leaseId, String principal) {
        if (last.size() >= MAX_LEASES) {
            last.clear();
        }
        last.put(leaseId, principal);
    }

    /** Invalidates a lease's entry, because a key is attached without that check. */
    void invalidate(long leaseId) {
        last.remove(leaseId);
    }
}
