package dev.store.jepsen.checker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * All changes to the keys of a run, in revision order. Responses and watch events are checked against this reference.
 */
public final class Timeline {
    private final List<Change> changes;
    private final Map<String, NavigableMap<Long, Optional<String>>> byKey = new HashMap<>();

    /** Creates a timeline. Throws IllegalArgumentException if the changes are not in revision order. */
    public Timeline(List<Change> changes) {
        this.changes = List.copyOf(changes);
        long last = 0;
        for (Change change : changes) {
            if (change.revision() < last) {
                throw new IllegalArgumentException(
                        change + " after revision " + last + " (expected: non-decreasing revisions)");
            }
            last = change.revision();
            byKey.computeIfAbsent(change.key(), key -> new TreeMap<>())
                    .put(change.revision(), Optional.ofNullable(change.value()));
        }
    }

    /** All changes, in order. */
    public List<Change> changes() {
        return changes;
    }

    /** The changes of a closed interval of revisions, in order. */
    public List<Change> between(long first, long last) {
        int from = firstAt(first);
        int to = last == Long.MAX_VALUE ? changes.size() : firstAt(last + 1);
        return from < to ? changes.subList(from, to) : List.of();
    }

    /** The position of the first change at or after this revision. */
    private int firstAt(long revision) {
        int low = 0;
        int high = changes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (changes.get(middle).revision() < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The value of a key at a revision, or empty if the key did not exist. */
    public Optional<String> valueAt(String key, long revision) {
        NavigableMap<Long, Optional<String>> versions = byKey.get(key);
        if (versions == null) {
            return Optional.empty();
        }
        Map.Entry<Long, Optional<String>> entry = versions.floorEntry(revision);
        return entry == null ? Optional.empty() : entry.getValue();
    }

    /** Whether a key changed at exactly this revision. */
    public boolean changedAt(String key, long revision) {
        NavigableMap<Long, Optional<String>> versions = byKey.get(key);
        return versions != null && versions.containsKey(revision);
    }
}
