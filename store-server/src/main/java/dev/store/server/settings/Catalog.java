package dev.store.server.settings;

import java.util.List;
import java.util.Optional;

/**
 * All settings that a program declares.
 *
 * @param sections in the order in which help and documentation list them
 */
record Catalog(List<Section> sections) {
    Catalog {
        sections = List.copyOf(sections);
    }

    List<Setting<?>> settings() {
        return sections.stream()
                .<Setting<?>>flatMap(section -> section.settings().stream())
                .toList();
    }

    List<String> names() {
        return settings().stream().map(Setting::name).toList();
    }

    Optional<Setting<?>> find(String name) {
        return settings().stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst();
    }
}
