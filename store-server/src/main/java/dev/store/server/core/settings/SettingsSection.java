package dev.store.server.core.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * One section of {@code store.yaml}. The record that holds the section's values declares its settings here, as
 * constants.
 */
public final class SettingsSection {
    private final String name;
    private final List<Setting<?>> settings = new ArrayList<>();

    public SettingsSection(String name) {
        this.name = name;
    }

    /**
     * Declares a setting of this section. Help and documentation list settings in the order of declaration.
     *
     * @param key its name within the section
     */
    public <T> Setting<T> setting(String key, SettingType<T> type, String defaultText, String meaning) {
        Setting<T> setting = new Setting<>(name + "." + key, type, defaultText, meaning);
        settings.add(setting);
        return setting;
    }

    public String name() {
        return name;
    }

    /** The name of a setting within this section. */
    public String keyOf(Setting<?> setting) {
        return setting.name().substring(name.length() + 1);
    }

    public List<Setting<?>> settings() {
        return List.copyOf(settings);
    }
}
