package dev.store.spring.config;

import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.text.FileText;
import java.util.Set;

/**
 * The content of a configuration entry, ready for Spring Boot to parse. Store's placeholders are already resolved, and
 * the format is one that Spring Boot has a parser for.
 */
record EntryContent(String name, ConfigFormat format, String text, boolean secret) {
    private static final Set<ConfigFormat> READ_AS_JSON =
            Set.of(ConfigFormat.TOML, ConfigFormat.INI, ConfigFormat.DOTENV);

    static EntryContent of(ConfigVersion version) {
        String name = version.name().toString();
        if (READ_AS_JSON.contains(version.format()) && !version.json().isEmpty()) {
            return new EntryContent(name, ConfigFormat.JSON, version.json(), version.secret());
        }
        String text = version.text();
        return new EntryContent(name, version.format(), FileText.withoutMark(text), version.secret());
    }
}
