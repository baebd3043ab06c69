package dev.store.api.configuration;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Limits the deleted entries that a subscription to a group or namespace remembers, and names at each reconnect. An entry
 * that returns after it was forgotten is delivered as a new one. Not thread-safe.
 */
final class RecentDeletions {
    static final int MAX_ENTRIES = 100;

    /** The entries whose last delivered version is a deletion, oldest first. */
    private final SequencedSet<ConfigName> names = new LinkedHashSet<>();

    /** Records a delivered version, and passes the oldest deleted entry to {@code forget} if there are too many. */
    void record(ConfigVersion version, Consumer<ConfigName> forget) {
        names.remove(version.name());
        if (version.deleted()) {
            names.add(version.name());
        }
        if (names.size() > MAX_ENTRIES) {
            forget.accept(names.removeFirst());
        }
    }
}
