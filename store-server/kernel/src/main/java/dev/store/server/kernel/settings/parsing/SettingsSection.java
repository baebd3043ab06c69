package dev.store.server.kernel.settings.parsing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One section of {@code store.yaml}. The record that holds the section's values declares its settings here, as
 * constants.
 */
public final class SettingsSection {
    private final String name;
    private final @Nullable Function<SettingValues, ? extends Record> reader;
    private final List<Setting<?>> settings = new ArrayList<>();
    private boolean sharedPrefix;

    /** @param reader parses the section's values into its record */
    public SettingsSection(String name, Function<SettingValues, ? extends Record> reader) {
        this.name = name;
        this.reader = reader;
    }

    /** A section without a record. */
    public SettingsSection(String name) {
        this.name = name;
        this.reader = null;
    }

    /** Lets users have environment variables of their own with this section's prefix, such as {@code STORE_BACKUP_DIR}. */
    public SettingsSection withSharedPrefix() {
        sharedPrefix = true;
        return this;
    }

    public boolean hasSharedPrefix() {
        return sharedPrefix;
    }

    public Optional<Record> read(SettingValues values) {
        return reader == null ? Optional.empty() : Optional.of(reader.apply(values));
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
