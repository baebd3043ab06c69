package dev.store.server.compat.consul;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Which index keys of a prefix were told to have. A put shows in the entries themselves; a deletion leaves fewer of them, and
 * what is remembered here tells that from nothing having changed. Forgotten ones are told by their entries alone.
 */
final class Indexes {
    private static final int MOST = 10_000;
    private static final int MAX_PREFIX_BYTES = 256;

    /** @param selected a prefix, or a single key */
    record Selected(String namespace, ByteString selected, boolean all) {}

    private record Told(long index, long newest, int count) {}

    private final Map<Selected, Told> told = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Selected, Told> eldest) {
            return size() > MOST;
        }
    };

    /**
     * What was read.
     *
     * @param revision the one that was read
     * @param newest that of the last put among the entries; 0 if there are none
     * @param count falls when something goes
     */
    record Seen(long revision, long newest, int count) {
        static Seen of(Entries entries) {
            // A key that is held no more is a change too.
            long held = entries.all().stream()
                    .filter(entry -> entry.session() != null)
                    .count();
            return new Seen(entries.revision(), entries.newest(), entries.all().size() + (int) held);
        }
    }

    /**
     * The index of what was read.
     *
     * @param known the answer has no lower one, unless the cluster has not come so far
     */
    synchronized long of(Selected selected, Seen seen, long known) {
        Told before = told.get(selected);
        long index;
        if (before != null && before.newest == seen.newest && before.count == seen.count) {
            index = before.index;
        } else if (before == null || seen.newest > before.index) {
            index = seen.newest;
        } else {
            index = seen.revision;
        }
        // Where nothing is, something may come from here on.
        long result = Math.max(index == 0 ? seen.revision : index, known <= seen.revision ? known : 0);
        if (selected.selected.size() <= MAX_PREFIX_BYTES) {
            told.put(selected, new Told(result, seen.newest, seen.count));
        }
        return result;
    }
}
