package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;

/**
 * Settings of the server log.
 *
 * @param level error, warn, info, debug or trace
 */
public record LogSettings(String level) {
    static final SettingsSection SECTION = new SettingsSection("log", LogSettings::new);
    private static final Setting<String> LEVEL = SECTION.setting(
            "level",
            SettingType.oneOf("error", "warn", "info", "debug", "trace"),
            "info",
            "Lowest level that is logged. debug adds the messages of the Raft and network libraries, and"
                    + " trace adds their debug output.");

    LogSettings(SettingValues values) {
        this(values.get(LEVEL));
    }
}
