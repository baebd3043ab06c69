package dev.store.api.configuration;

import dev.store.api.v1.ConfigChangeKind;
import org.jspecify.annotations.Nullable;

/**
 * A change to a configuration entry, as it is delivered to this application instance.
 *
 * @param version the version that the instance should run now
 * @param previous the previously delivered version; null if there was none
 * @param kind why this version is delivered
 */
public record ConfigChange(ConfigVersion version, @Nullable ConfigVersion previous, Kind kind) {
    /** The reason why a version is delivered. */
    public enum Kind {
        /** The next version in order. */
        NEXT,
        /** The current version at the start of the subscription. */
        PRESENT,
        /** The current version. Intermediate versions are no longer retained. */
        GAP,
        /** The current version. Intermediate versions were skipped because the listener was too slow. */
        LAGGED,
        /** An older version that applies again, because a canary release no longer selects this instance. */
        REVERTED,
        /** A version from the local cache, because no member could be reached. */
        CACHED
    }

    static Kind kind(ConfigChangeKind kind) {
        return switch (kind) {
            case CONFIG_CHANGE_KIND_PRESENT -> Kind.PRESENT;
            case CONFIG_CHANGE_KIND_GAP -> Kind.GAP;
            case CONFIG_CHANGE_KIND_LAGGED -> Kind.LAGGED;
            case CONFIG_CHANGE_KIND_REVERTED -> Kind.REVERTED;
            case CONFIG_CHANGE_KIND_NEXT, UNRECOGNIZED -> Kind.NEXT;
        };
    }

    /** The entry. */
    public ConfigName name() {
        return version.name();
    }
}
