package dev.store.spring.config;

import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;

/** The text of an entry, without Store's placeholders and in a format that Spring Boot has a parser for. */
record EntryContent(String name, ConfigFormat format, String text) {
    static EntryContent of(ConfigVersion version) {
        String name = version.name().toString();
        if (version.format() == ConfigFormat.TOML && !version.json().isEmpty()) {
            return new EntryContent(name, ConfigFormat.JSON, version.json());
        }
        String text = version.text();
        return new EntryContent(name, version.format(), text.startsWith("\uFEFF") ? text.substring(1) : text);
    }
}
