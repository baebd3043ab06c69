package dev.store.server.settings;

/** A node's settings, together with the raw value and the source of each. */
public final class EffectiveSettings {
    private final ServerSettings settings;
    private final Values values;

    EffectiveSettings(ServerSettings settings, Values values) {
        this.settings = settings;
        this.values = values;
    }

    /** The parsed settings. */
    public ServerSettings settings() {
        return settings;
    }

    /** The raw values and their sources. */
    Values values() {
        return values;
    }
}
