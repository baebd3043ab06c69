package dev.store.raft.keyspace.apply;

import dev.store.raft.keyspace.Keyspace;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Keeps the rolling state hashes at recent log indexes, for comparison with other members. It holds the latest hash,
 * with which idle members detect a divergence in their last entries, and a sample of earlier ones.
 */
final class RecentHashes {
    /**
     * Earlier hashes are kept only at multiples of this index, so that members at different indexes have some in
     * common.
     */
    private static final int STRIDE = 8;

    private static final int KEPT = 512;

    private final ArrayDeque<Keyspace.IndexHash> recent = new ArrayDeque<>(KEPT + 1);

    synchronized void add(long index, long hash) {
        if (index < 0) {
            return;
        }
        Keyspace.IndexHash before = recent.peekLast();
        if (before != null && before.index() % STRIDE != 0) {
            recent.removeLast();
        } else if (recent.size() > KEPT) {
            recent.removeFirst();
        }
        recent.addLast(new Keyspace.IndexHash(index, hash));
    }

    synchronized List<Keyspace.IndexHash> all() {
        return List.copyOf(recent);
    }
}
