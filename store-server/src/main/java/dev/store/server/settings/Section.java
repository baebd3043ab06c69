package dev.store.server.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * One section of {@code store.yaml}. The record that holds the section's values declares its settings here, as
 * constants.
 */
final class Section {
    private final String name;
    private final List<Setting<?>> settings = new ArrayList<>();

    Section(String name) {
        this.name = name;
    }

    /**
     * Declares a setting of this section. Help and documentation list settings in the order of declaration.
     *
     * @param key its name within the section
     */
    <T> Setting<T> setting(String key, Kind<T> kind, String defaultText, String meaning) {
        Setting<T> setting = new Setting<>(name + "." + key, kind, defaultText, meaning);
        settings.add(setting);
        return setting;
    }

    String name() {
        return name;
    }

    /** The name of a setting within this section. */
    String keyOf(Setting<?> setting) {
        return setting.name().substring(name.length() + 1);
    }

    List<Setting<?>> settings() {
        return List.copyOf(settings);
    }
}
