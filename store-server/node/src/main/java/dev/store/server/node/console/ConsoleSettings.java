package dev.store.server.node.console;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;

/**
 * Settings of the web console.
 *
 * @param enabled whether the node serves the console
 */
public record ConsoleSettings(boolean enabled) {
    public static final SettingsSection SECTION = new SettingsSection("console", ConsoleSettings::new);
    private static final Setting<Boolean> ENABLED = SECTION.setting(
            "enabled",
            SettingType.SWITCH,
            "true",
            "Whether the node serves the web console at /ui/. If false, the JSON API at /api/v1/ remains available"
                    + " to programs, with the same access control as gRPC.");

    ConsoleSettings(SettingValues values) {
        this(values.get(ENABLED));
    }
}
