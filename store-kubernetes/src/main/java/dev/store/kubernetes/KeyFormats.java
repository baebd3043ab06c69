package dev.store.kubernetes;

import com.google.common.base.Splitter;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The formats of a ConfigMap's keys: from their extensions, or from an annotation such as {@code a.xml=text,b=yaml}. */
record KeyFormats(Map<String, ConfigType> overrides) {
    static final String EXPECTED = "KEY=FORMAT,... with the formats text, json, yaml, properties, toml and xml";

    private static final Map<String, ConfigType> TYPES = Map.of(
            "text", ConfigType.CONFIG_TYPE_TEXT,
            "json", ConfigType.CONFIG_TYPE_JSON,
            "yaml", ConfigType.CONFIG_TYPE_YAML,
            "yml", ConfigType.CONFIG_TYPE_YAML,
            "properties", ConfigType.CONFIG_TYPE_PROPERTIES,
            "toml", ConfigType.CONFIG_TYPE_TOML,
            "xml", ConfigType.CONFIG_TYPE_XML);

    /** Empty if the annotation is malformed. */
    static Optional<KeyFormats> parse(String annotation) {
        Map<String, ConfigType> overrides = new HashMap<>();
        for (String item : Splitter.on(',').trimResults().omitEmptyStrings().split(annotation)) {
            List<String> parts = Splitter.on('=').trimResults().splitToList(item);
            ConfigType type = parts.size() == 2 ? TYPES.get(parts.get(1).toLowerCase(Locale.ROOT)) : null;
            if (type == null || !Names.isConfigName(parts.get(0)) || overrides.put(parts.get(0), type) != null) {
                return Optional.empty();
            }
        }
        return Optional.of(new KeyFormats(overrides));
    }

    /** An existing entry keeps its format unless the annotation names it. */
    ConfigType of(String key, @Nullable ConfigEntry current) {
        String extension =
                key.contains(".") ? key.substring(key.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT) : "";
        return overrides.getOrDefault(
                key, current == null ? TYPES.getOrDefault(extension, ConfigType.CONFIG_TYPE_TEXT) : current.getType());
    }
}
