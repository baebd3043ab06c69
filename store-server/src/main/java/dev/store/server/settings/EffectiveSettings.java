package dev.store.server.settings;

import dev.store.server.core.settings.SettingValues;

/** A node's settings, together with the raw value and the source of each. */
public final class EffectiveSettings {
    private final ServerSettings settings;
    private final SettingValues values;

    EffectiveSettings(ServerSettings settings, SettingValues values) {
        this.settings = settings;
        this.values = values;
    }

    /** The parsed settings. */
    public ServerSettings settings() {
        return settings;
    }

    /** The raw values and their sources. */
    SettingValues values() {
        return values;
    }
}
