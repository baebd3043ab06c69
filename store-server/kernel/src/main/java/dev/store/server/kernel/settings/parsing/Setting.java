package dev.store.server.kernel.settings.parsing;

import java.util.Locale;

/**
 * The declaration of one setting in its {@link SettingsSection}. The flag, environment variable, help text,
 * docs/reference/settings.md, validation and error messages are all derived from it.
 *
 * @param name the dotted name, as in the file and after {@code --}
 * @param type its type and bounds
 * @param defaultText the default value; empty if the default is derived from other settings
 * @param meaning a short description, which does not repeat the type or bounds
 */
public record Setting<T>(String name, SettingType<T> type, String defaultText, String meaning) {
    /** The name of the environment variable that sets it. */
    public String environmentName() {
        return "STORE_" + name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
