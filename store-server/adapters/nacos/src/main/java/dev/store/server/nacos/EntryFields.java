package dev.store.server.nacos;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Translates between the metadata of Nacos and that of an entry. */
final class EntryFields {
    static final String APPLICATION = "app";
    static final String TAGS = "tags";

    /** The prefix of the labels with the key of a client's own encryption. It is split, because it can be longer than a label's value. */
    private static final String DATA_KEY = "nacos.encrypted-data-key.";

    private static final int DATA_KEY_CHARACTERS = 1_024;

    private EntryFields() {}

    static String type(ConfigEntry entry) {
        return switch (entry.getType()) {
            case CONFIG_TYPE_JSON -> "json";
            case CONFIG_TYPE_YAML -> "yaml";
            case CONFIG_TYPE_PROPERTIES -> "properties";
            case CONFIG_TYPE_TOML -> "toml";
            case CONFIG_TYPE_XML -> "xml";
            case CONFIG_TYPE_TEXT, CONFIG_TYPE_INI, CONFIG_TYPE_DOTENV, UNRECOGNIZED -> "text";
        };
    }

    static String encryptedDataKey(ConfigEntry entry) {
        StringBuilder key = new StringBuilder();
        for (int part = 1; entry.containsLabels(DATA_KEY + part); part++) {
            key.append(entry.getLabelsOrThrow(DATA_KEY + part));
        }
        return key.toString();
    }

    /**
     * Builds a draft that keeps the metadata which the request does not name.
     *
     * @param current the newest version; null if there is none
     */
    static ConfigDraft.Builder draft(EntryId id, String content, Fields options, @Nullable ConfigEntry current) {
        ConfigDraft.Builder draft = ConfigDraft.newBuilder()
                .setKey(id.name().toKey())
                .setContent(ByteString.copyFromUtf8(content))
                .setDescription(options.text("desc"))
                .setKeepDescription(!options.has("desc"));
        String dataKey = options.text("encryptedDataKey");
        if (dataKey.isEmpty()) {
            ConfigType type = type(options.text("type"));
            // Java sends "text" unless the application names a type.
            draft.setType(type).setKeepType(type == ConfigType.CONFIG_TYPE_TEXT);
        }
        Map<String, String> before = current == null ? Map.of() : current.getLabelsMap();
        draft.putAllLabels(Maps.filterKeys(before, label -> !label.startsWith(DATA_KEY)))
                .putAllLabels(NacosNames.labels(id.group(), id.dataId()));
        if (options.has("appName")) {
            draft.putLabels(APPLICATION, options.text("appName"));
        }
        String tags = options.text("config_tags", "configTags");
        if (!tags.isEmpty()) {
            draft.putLabels(TAGS, tags);
        }
        if (!dataKey.isEmpty()) {
            int part = 0;
            for (String piece : Splitter.fixedLength(Limits.CONFIG_LABEL_VALUE_CHARACTERS)
                    .split(Fields.name("encryptedDataKey", dataKey, DATA_KEY_CHARACTERS))) {
                draft.putLabels(DATA_KEY + ++part, piece);
            }
        }
        // Ciphertext must get its own key, whatever another writer does meanwhile.
        return draft.setKeepLabels(
                draft.getLabelsMap().equals(before) && !id.dataId().startsWith("cipher-"));
    }

    /** Nacos takes an unknown type as text. */
    private static ConfigType type(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "json" -> ConfigType.CONFIG_TYPE_JSON;
            case "yaml", "yml" -> ConfigType.CONFIG_TYPE_YAML;
            case "properties" -> ConfigType.CONFIG_TYPE_PROPERTIES;
            case "toml" -> ConfigType.CONFIG_TYPE_TOML;
            case "xml" -> ConfigType.CONFIG_TYPE_XML;
            default -> ConfigType.CONFIG_TYPE_TEXT;
        };
    }
}
