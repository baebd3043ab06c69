package dev.store.server.settings;

import dev.store.server.core.settings.SettingValues;
import dev.store.server.core.settings.SettingsErrors;

/** Loads and validates settings from their sources, and reports all errors at once. */
public final class SettingsLoader {
    private SettingsLoader() {}

    /**
     * Loads the settings.
     *
     * @throws SettingsException with all problems
     */
    public static EffectiveSettings load(SettingsSources sources) {
        SettingsErrors errors = new SettingsErrors();
        SettingValues values = sources.read(ServerSettings.CATALOG, errors);
        ServerSettings settings = new ServerSettings(values);
        errors.throwIfAny(SettingsException::new);
        return new EffectiveSettings(settings, values);
    }
}
