package dev.store.spring.config;

import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;

/**
 * The content of a configuration entry, ready for Spring Boot to parse. Store's placeholders are already resolved, and
 * the format is one that Spring Boot has a parser for.
 */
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
