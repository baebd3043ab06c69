package dev.store.server.kernel.settings.parsing;

import java.util.List;
import java.util.Optional;

/**
 * All settings that a program declares.
 *
 * @param sections in the order in which help and documentation list them
 */
public record SettingsCatalog(List<SettingsSection> sections) {
    public SettingsCatalog {
        sections = List.copyOf(sections);
    }

    public List<Setting<?>> settings() {
        return sections.stream()
                .<Setting<?>>flatMap(section -> section.settings().stream())
                .toList();
    }

    public List<String> names() {
        return settings().stream().map(Setting::name).toList();
    }

    public Optional<Setting<?>> find(String name) {
        return settings().stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst();
    }

    /** Whether a flag is boolean, and so may be given without a value. */
    public boolean isSwitch(String name) {
        return find(name)
                .filter(setting -> setting.type().equals(SettingType.SWITCH))
                .isPresent();
    }
}
