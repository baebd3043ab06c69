package dev.store.raft.keyspace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The simplest possible model of the keyspace: one complete map for each revision. */
public final class ReferenceMap {
    public record Entry(String value, long create, long mod, long version, long lease) {}

    private final List<TreeMap<String, Entry>> revisions = new ArrayList<>(List.of(new TreeMap<>()));
    private final Map<Long, Boolean> leases = new HashMap<>();
    private long compacted;

    public long revision() {
        return revisions.size() - 1L;
    }

    public long compacted() {
        return compacted;
    }

    public SortedMap<String, Entry> at(long revision) {
        return revisions.get((int) revision);
    }

    public SortedMap<String, Entry> now() {
        return at(revision());
    }

    public boolean hasLease(long lease) {
        return leases.containsKey(lease);
    }

    /** An uncommitted transaction. */
    public final class Change {
        private final TreeMap<String, Entry> next = new TreeMap<>(now());
        private boolean changed;

        public Change put(String key, String value, long lease) {
            Entry before = next.get(key);
            long revision = revision() + 1;
            next.put(
                    key,
                    new Entry(
                            value,
                            before == null ? revision : before.create(),
                            revision,
                            before == null ? 1 : before.version() + 1,
                            lease));
            changed = true;
            return this;
        }

        public Change delete(String from, String to) {
            changed |= !next.subMap(from, to).isEmpty();
            next.subMap(from, to).clear();
            return this;
        }

        public void commit() {
            if (changed) {
                revisions.add(next);
            }
        }
    }

    public Change change() {
        return new Change();
    }

    public void grant(long lease) {
        leases.put(lease, true);
    }

    public void revoke(long lease) {
        leases.remove(lease);
        Change change = change();
        now().forEach((key, entry) -> {
            if (entry.lease() == lease) {
                change.next.remove(key);
                change.changed = true;
            }
        });
        change.commit();
    }

    public void compact(long revision) {
        compacted = revision;
    }
}
