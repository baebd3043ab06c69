package dev.store.server.configuration.content.secret;

import dev.store.server.kernel.settings.NodeSettings;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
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
