package dev.store.jepsen.checker;

import org.jspecify.annotations.Nullable;

/**
 * One change to a key, as a watch event reports it.
 *
 * @param revision the revision of the change
 * @param key the key
 * @param value the new value, or null for a deletion
 */
public record Change(long revision, String key, @Nullable String value) {
    @Override
    public String toString() {
        return "r" + revision + " " + key + (value == null ? " deleted" : "=" + value);
    }
}
