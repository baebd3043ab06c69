package dev.store.spring.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/** Parses entries with Spring Boot's own loaders, which the Config Server uses too. */
final class EntryLoader implements ConfigDataLoader<EntryResource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, EntryResource resource) throws IOException {
        if (resource.equals(EntryResource.NONE)) {
            return ConfigData.EMPTY;
        }
        FollowedEntries entries =
                Objects.requireNonNull(context.getBootstrapContext().get(FollowedEntries.class));
        List<PropertySource<?>> sources = new ArrayList<>();
        for (EntryContent content : entries.read(resource)) {
            sources.addAll(parse(content));
        }
        return resource.kind() == EntryResource.Kind.PROFILE_VARIANTS
                ? new ConfigData(sources, ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(sources);
    }

    private static List<PropertySource<?>> parse(EntryContent content) throws IOException {
        String name = "store:" + content.name();
        return switch (content.format()) {
            case PROPERTIES -> new PropertiesPropertySourceLoader().load(name, bytes(name, toAscii(content.text())));
            case JSON -> new YamlPropertySourceLoader().load(name, bytes(name, JsonAsYaml.of(content.text())));
            case YAML -> new YamlPropertySourceLoader().load(name, bytes(name, content.text()));
            case TEXT, TOML, XML, INI, DOTENV ->
                throw new IllegalStateException("format of " + content.name() + ": " + content.format()
                        + " (expected: YAML, JSON, PROPERTIES or well-formed TOML, INI or DOTENV)");
        };
    }

    private static Resource bytes(String name, String text) {
        return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8), name);
    }

    /** Writes other characters as Unicode escapes, because entries are UTF-8 and Spring Boot reads properties as ISO 8859-1. */
    private static String toAscii(String properties) {
        StringBuilder ascii = new StringBuilder(properties.length());
        boolean afterBackslash = false;
        for (int i = 0; i < properties.length(); i++) {
            char c = properties.charAt(i);
            if (c < 0x80) {
                ascii.append(c);
            } else {
                ascii.append(afterBackslash ? "u" : "\\u").append(HexFormat.of().toHexDigits(c));
            }
            afterBackslash = c == '\\' && !afterBackslash;
        }
        return ascii.toString();
    }
}
