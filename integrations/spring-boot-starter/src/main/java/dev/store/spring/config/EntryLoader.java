package dev.store.spring.config;

import dev.store.api.configuration.ConfigVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Reads entries as Spring reads files of their format. */
final class EntryLoader implements ConfigDataLoader<EntryResource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, EntryResource resource) throws IOException {
        if (resource.equals(EntryResource.NONE)) {
            return ConfigData.EMPTY;
        }
        FollowedEntries entries =
                Objects.requireNonNull(context.getBootstrapContext().get(FollowedEntries.class));
        List<ConfigVersion> versions = entries.read(resource);
        if (versions.isEmpty() && resource.required()) {
            throw new ConfigDataResourceNotFoundException(resource);
        }
        List<PropertySource<?>> sources = new ArrayList<>();
        for (ConfigVersion version : versions) {
            sources.addAll(loader(version)
                    .load(
                            "store:" + version.name(),
                            new ByteArrayResource(version.content().toByteArray(), version.toString())));
        }
        return new ConfigData(sources);
    }

    private static PropertySourceLoader loader(ConfigVersion version) {
        return switch (version.format()) {
            case PROPERTIES -> new PropertiesPropertySourceLoader();
            // JSON is YAML too.
            case YAML, JSON -> new YamlPropertySourceLoader();
            case TEXT, TOML, XML ->
                throw new IllegalStateException("format of " + version.name() + ": " + version.format()
                        + " (expected: YAML, JSON or PROPERTIES)");
        };
    }
}
