package dev.store.api.configuration;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tracks the value of one key across the versions of an entry. Used by one thread at a time. */
final class KeyChangeTracker implements ConfigListener {
    private final ConfigName entry;
    private final String key;
    private final LiveConfig.KeyListener listener;
    private boolean begun;
    /** The value in the last version that could be parsed. */
    private @Nullable Object value;

    KeyChangeTracker(ConfigName entry, String key, LiveConfig.KeyListener listener) {
        this.entry = entry;
        this.key = key;
        this.listener = listener;
    }

    /** Reports the value in the current version, if that can be parsed and has the key. */
    void begin(@Nullable ConfigVersion present) {
        begun = true;
        value = readable(present);
        if (value != null) {
            listener.onChange(null, value);
        }
    }

    @Override
    public void onChange(ConfigChange change) {
        if (!change.name().equals(entry)) {
            return;
        }
        if (!begun) {
            begun = true;
            value = readable(change.previous());
        }
        Object now = value(change.version());
        Object before = value;
        value = now;
        if (!Objects.equals(before, now)) {
            listener.onChange(before, now);
        }
    }

    /** The value in a version, or null if it cannot be parsed. The rollout status has already reported that error. */
    private @Nullable Object readable(@Nullable ConfigVersion version) {
        try {
            return version == null ? null : value(version);
        } catch (RuntimeException e) {
            return null;
        }
    }

    private @Nullable Object value(ConfigVersion version) {
        return version.deleted() ? null : version.values().find(key).orElse(null);
    }
}
