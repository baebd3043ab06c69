package dev.store.server.settings;

import dev.store.server.core.settings.Setting;
import dev.store.server.core.settings.SettingType;
import dev.store.server.core.settings.SettingValues;
import dev.store.server.core.settings.SettingsSection;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of secret entries.
 *
 * @param keyFile the file with the master keys; empty if the node has none
 */
public record SecretsSettings(Optional<Path> keyFile) {
    public static final SettingsSection SECTION =
            new SettingsSection("secrets", SecretsSettings::new).withSharedPrefix();
    static final Setting<Optional<Path>> KEY_FILE = SECTION.setting(
            "key-file",
            SettingType.optional(SettingType.FILE),
            "",
            "File with the master keys of secret entries, outside node.data. Use the same keys on all members."
                    + " It is reloaded when it changes. Default: none.");

    SecretsSettings(SettingValues values) {
        this(values.get(KEY_FILE));
        keyFile.ifPresent(file -> NodeSettings.checkOutsideData(values, KEY_FILE, file, "file"));
    }
}
